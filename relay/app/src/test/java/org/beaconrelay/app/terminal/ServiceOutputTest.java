package org.beaconrelay.app.terminal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServiceOutputTest {
  /// More than the queue and a pipe hold. A pipe has 16 pages, and a page can have 64 KiB.
  private static final int LINES = 40_000;

  @TempDir private Path folder;

  @Test
  void countsTheLinesThatNobodyReads() throws Exception {
    Path fifo = folder.resolve("log");
    assertThat(new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor()).isZero();
    // Opened for both, a FIFO needs no other process.
    try (RandomAccessFile pipe = new RandomAccessFile(fifo.toFile(), "rw");
        BufferedReader reader =
            new BufferedReader(
                new InputStreamReader(Channels.newInputStream(pipe.getChannel()), US_ASCII))) {
      PrintStream output =
          ServiceOutput.open(pipe.getFD(), System.err, "%d are missing"::formatted);
      for (int i = 0; i < LINES; i++) {
        output.println("a line of thirty-two characters" + i % 10);
      }
      CompletableFuture<List<String>> read =
          CompletableFuture.supplyAsync(
              () -> reader.lines().takeWhile(line -> !line.equals("the end")).toList());
      ServiceOutput.awaitWritten(Duration.ofMinutes(1)); // now there is room again
      output.println("the end");
      int lines = 0;
      int missing = 0;
      for (String line : read.get()) {
        if (line.endsWith("are missing")) {
          missing += Integer.parseInt(line.substring(0, line.indexOf(' ')));
        } else {
          assertThat(line).startsWith("a line of thirty-two characters");
          lines++;
        }
      }
      assertThat(missing).isPositive();
      assertThat(lines + missing).isEqualTo(LINES);
    }
  }
}
