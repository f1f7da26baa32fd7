package org.beaconrelay.identity.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.beaconrelay.testing.Seeded;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(Seeded.class)
final class JoinTokenTest {
  @TempDir private Path folder;

  private static String jwt(String claims) {
    byte[] json = claims.replace('\'', '"').getBytes(UTF_8);
    return "eyJhbGciOiJFUzI1NiJ9.%s.c2lnbmVk"
        .formatted(Base64.getUrlEncoder().withoutPadding().encodeToString(json));
  }

  private String read(String text, String charset) throws IOException {
    Path file = Files.writeString(folder.resolve("token"), text, Charset.forName(charset));
    return new JoinToken(file, "beacon:1").read();
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "%s\n", "%s\r\n\r\n", "\uFEFF%s\r\n", "  %s\u00A0\n"})
  void readsAFileAsPeopleSaveIt(String form) throws IOException {
    String token = jwt("{'aud':'beacon:1'}");
    assertThat(read(form.formatted(token), "UTF-8")).isEqualTo(token);
    assertThatThrownBy(() -> read(form.formatted(token), "UTF-16"))
        .hasMessageContaining("it is UTF-16 or binary. Save it as UTF-8");
  }

  @Test
  void takesAListWithOneAudience() throws IOException {
    String token = jwt("{'k':{'aud':'api'},'list':['aud'],'aud':['beacon:1'],'sub':'a'}");
    assertThat(read(token, "UTF-8")).isEqualTo(token);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{'aud':['https://kubernetes.default.svc']} | it is not for this bridge",
        "{'aud':'beacon:2'} | it is not for this bridge",
        "{'k':{'aud':'beacon:1'}} | it is not for this bridge",
        "{'aud':[]} | it is not for this bridge",
        "{'aud':['beacon:1','api']} | others would accept it too",
        "{'aud':'beacon:1','aud':'api'} | has no JWT",
        "{'aud':['beacon:1' | has no JWT",
        "['beacon:1'] | has no JWT"
      })
  void givesOutNoTokenThatOthersAccept(String claims, String problem) {
    assertThatThrownBy(() -> read(jwt(claims), "UTF-8"))
        .hasMessageContaining(problem)
        .hasMessageNotContainingAny("eyJ", "beacon:1");
  }

  @Test
  void saysWhatElseIsWrong() {
    assertThatThrownBy(
            () -> read(jwt("{'aud':'beacon:1','a':'%s'}".formatted("x".repeat(3_000))), "UTF-8"))
        .hasMessageContaining("a bridge takes 3800");
    assertThatThrownBy(() -> read("x".repeat(1 << 20), "UTF-8")).hasMessageContaining("too large");
    assertThatThrownBy(() -> read("null\n", "UTF-8")).hasMessageContaining("has no JWT");
    assertThatThrownBy(() -> read("", "UTF-8")).hasMessageContaining("must have one token");
  }

  @Test
  @Tag("long")
  void anyClaimsGiveAudiencesOrNothing(Random random) {
    List<String> parts =
        List.of("{", "}", "[", "]", ":", ",", "'aud'", "'aud':", "'a'", "1", "null", "\\");
    for (int i = 0; i < Seeded.cases(20_000); i++) {
      StringBuilder claims = new StringBuilder("{'aud':");
      random.ints(random.nextInt(12), 0, parts.size()).mapToObj(parts::get).forEach(claims::append);
      List<String> audiences = JoinToken.audiencesOf(jwt(claims.toString()));
      assertThat(audiences == null || audiences.stream().allMatch(claims.toString()::contains))
          .as("%s gives %s", claims, audiences)
          .isTrue();
    }
  }
}
