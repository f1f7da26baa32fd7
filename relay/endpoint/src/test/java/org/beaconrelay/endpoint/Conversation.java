package org.beaconrelay.endpoint;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// The data that a caller and a service exchange on one connection, derived from its number. The
/// question begins with that number, unless it is empty.
///
/// @param resetter the end that resets the connection, or NONE
/// @param resetAt the number of its own bytes that it sends before the reset
/// @param deaf whether the resetter reads nothing before the reset
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
record Conversation(
    int id,
    byte[] question,
    byte[] answer,
    First first,
    Resetter resetter,
    int resetAt,
    boolean deaf) {
  static final int ID_BYTES = Integer.BYTES;
  private static final int MAX_BYTES = 200_000;

  /// The end that finishes first.
  enum First {
    CALLER,
    SERVICE,
    ANY
  }

  /// The end that resets the connection.
  enum Resetter {
    CALLER,
    SERVICE,
    NONE
  }

  /// What one end has received.
  ///
  /// @param complete whether it ended with a FIN
  @SuppressWarnings("ArrayRecordComponent") // nobody compares them
  record Heard(byte[] bytes, boolean complete) {}

  static Conversation of(long seed, int id) {
    Random random = new Random(seed + id);
    byte[] question = randomBytes(random);
    if (question.length > ID_BYTES) {
      ByteBuffer.wrap(question).putInt(id);
    } else {
      question = new byte[0]; // then the service cannot know the answer
    }
    byte[] answer = question.length == 0 ? new byte[0] : randomBytes(random);
    Resetter resetter =
        switch (random.nextInt(30)) {
          case 0 -> Resetter.CALLER;
          case 1 -> question.length == 0 ? Resetter.NONE : Resetter.SERVICE;
          default -> Resetter.NONE;
        };
    int own = resetter == Resetter.CALLER ? question.length : answer.length;
    return new Conversation(
        id,
        question,
        answer,
        question.length == 0 ? First.ANY : First.values()[random.nextInt(3)],
        resetter,
        random.nextInt(own + 1),
        random.nextBoolean());
  }

  /// Small and large lengths are equally likely.
  private static byte[] randomBytes(Random random) {
    byte[] bytes = new byte[(int) Math.pow(MAX_BYTES, random.nextDouble()) - 1];
    random.nextBytes(bytes);
    return bytes;
  }

  /// A description for error messages.
  String summary() {
    String reset =
        resetter == Resetter.NONE
            ? "no reset"
            : "reset by %s after %d%s".formatted(resetter, resetAt, deaf ? " without reading" : "");
    return "connection %d, %s first, %s".formatted(id, first, reset);
  }

  // ---- the ends

  /// How an end finishes its direction.
  private enum Finish {
    NOT_YET,
    FIN,
    RESET
  }

  /// @return what the caller has heard
  Heard speakAsCaller(Socket socket) throws IOException {
    return speak(socket, question, ID_BYTES, first == First.SERVICE, resetter == Resetter.CALLER);
  }

  /// @param socket from which the number was read
  /// @return what the service has heard, with the number
  Heard speakAsService(Socket socket) throws IOException {
    Heard rest = speak(socket, answer, 0, first == First.CALLER, resetter == Resetter.SERVICE);
    byte[] number = Arrays.copyOf(question, ID_BYTES);
    return new Heard(
        ByteBuffer.allocate(ID_BYTES + rest.bytes().length).put(number).put(rest.bytes()).array(),
        rest.complete());
  }

  /// @param greeting number of bytes that the other end needs to begin
  private Heard speak(Socket socket, byte[] own, int greeting, boolean listensFirst, boolean resets)
      throws IOException {
    if (listensFirst && !resets) {
      send(socket, own, 0, greeting, Finish.NOT_YET);
      Heard heard = listen(socket);
      send(socket, own, greeting, own.length, Finish.FIN);
      return heard;
    }
    FutureTask<Boolean> sender =
        new FutureTask<>(
            () ->
                send(
                    socket,
                    own,
                    0,
                    resets ? resetAt : own.length,
                    resets ? Finish.RESET : Finish.FIN));
    Thread.ofVirtual().start(sender);
    Heard heard = resets && deaf ? new Heard(new byte[0], false) : listen(socket);
    try {
      // Linux reports a reset only once. After a failed write, a read finds an end of stream.
      return new Heard(heard.bytes(), sender.get() && heard.complete());
    } catch (InterruptedException | ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  /// @return whether the other end has not reset the connection
  private static boolean send(Socket socket, byte[] own, int from, int to, Finish finish) {
    try {
      OutputStream out = socket.getOutputStream();
      int middle = (from + to) / 2; // so that there are several frames
      out.write(own, from, middle - from);
      out.write(own, middle, to - middle);
      switch (finish) {
        case NOT_YET -> {}
        case FIN -> socket.shutdownOutput();
        case RESET -> TestSockets.reset(socket);
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static Heard listen(Socket socket) throws IOException {
    ByteArrayOutputStream heard = new ByteArrayOutputStream();
    byte[] buffer = new byte[1 << 14];
    try {
      InputStream in = socket.getInputStream();
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        heard.write(buffer, 0, length);
      }
      return new Heard(heard.toByteArray(), true);
    } catch (SocketException _) { // a timeout is no reset
      return new Heard(heard.toByteArray(), false);
    }
  }
}
