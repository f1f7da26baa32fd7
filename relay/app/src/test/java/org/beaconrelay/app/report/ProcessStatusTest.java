package org.beaconrelay.app.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProcessStatusTest {
  private static ProcessStatus parse(String page) throws IOException {
    return ProcessStatus.parse(
        new ByteArrayInputStream(page.replace('\'', '"').getBytes(UTF_8)),
        Instant.parse("2030-01-01T00:00:00Z"));
  }

  @Test
  void readsThePageOfTheFirstRelease() throws IOException {
    assertThat(
            parse(
                "{'role':'bridge','ready':false,'not_ready_reasons':['a','b'],'brokers':{'role':1,'problems':2}}"))
        .isEqualTo(
            new ProcessStatus("bridge", false, List.of("a", "b"), List.of(), List.of(), true));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'restart_pending':true | was restarted",
        "'not_applied':['the file'] | the file",
        "'broker_list_problem':'old' | old",
        "'renewal_problem':'expired','broker_list_problem':'' | expired",
        "'bridge_ca_expires':'2030-02-01T00:00:00Z' | the bridge CA expires",
        "'invitations':[{'broker':'shop','ends':'2030-01-02T00:00:00Z'}] | broker shop ends",
        "'service_problems':['no db'],'bridge_ca_expires':null | no db"
      })
  void findsEachProblemOfAnEarlierRelease(String fields, String problem) throws IOException {
    assertThat(parse("{" + fields + "}").problems()).singleElement().asString().contains(problem);
    assertThat(parse("{'problems':[]," + fields + "}").problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"<html>", "{'ready':true", "{'bridge_ca_expires':'soon'}"})
  void refusesAnotherPage(String page) {
    assertThatThrownBy(() -> parse(page)).isInstanceOf(IOException.class);
  }
}
