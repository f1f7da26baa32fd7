package org.beaconrelay.endpoint.dial;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.beaconrelay.endpoint.net.HostPort;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProxyConnectTest {
  private static final HostPort RELAY = new HostPort("relay.example", 443);
  private static final HostPort PROXY = new HostPort("proxy.example", 3128);

  /// The events of the next handler in the pipeline.
  private final List<String> seen = new ArrayList<>();

  private final List<EmbeddedChannel> channels = new ArrayList<>();

  @AfterEach
  void releaseRequests() {
    channels.forEach(EmbeddedChannel::releaseOutbound);
  }

  private EmbeddedChannel connect(String credentials) {
    channels.add(
        new EmbeddedChannel(
            new ProxyConnect(new HttpProxy(PROXY, credentials), RELAY),
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelActive(ChannelHandlerContext context) {
                seen.add("active");
              }

              @Override
              public void channelRead(ChannelHandlerContext context, Object message) {
                ByteBuf bytes = (ByteBuf) message;
                seen.add(bytes.toString(ISO_8859_1));
                bytes.release();
              }
            }));
    return channels.getLast();
  }

  private static String sent(EmbeddedChannel channel) {
    ByteBuf request = channel.readOutbound();
    try {
      return request.toString(ISO_8859_1);
    } finally {
      request.release();
    }
  }

  private static void answer(EmbeddedChannel channel, String text) {
    channel.writeInbound(Unpooled.copiedBuffer(text, ISO_8859_1));
  }

  @Test
  void asksForTheNameOfTheRelay() {
    assertThat(sent(connect("")))
        .isEqualTo("CONNECT relay.example:443 HTTP/1.1\r\nHost: relay.example:443\r\n\r\n");
    assertThat(sent(connect("jane:s:cret")))
        .contains("\r\nProxy-Authorization: Basic amFuZTpzOmNyZXQ=\r\n\r\n");
  }

  @Test
  void removesItselfWhenTheProxyHasConnected() {
    EmbeddedChannel channel = connect("");
    answer(channel, "HTTP/1.1 200 Connection ");
    assertThat(seen).isEmpty();
    answer(channel, "established\r\nVia: squid\r\n\r\nfirst bytes");
    answer(channel, "more");
    assertThat(seen).containsExactly("active", "first bytes", "more");
    assertThat(channel.pipeline().get(ProxyConnect.class)).isNull();
  }

  /// RFC 9110, section 15.2.
  @Test
  void waitsForTheFinalAnswer() {
    EmbeddedChannel channel = connect("");
    answer(channel, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: x\r\n\r");
    assertThat(seen).isEmpty();
    answer(channel, "\nHTTP/1.1 102 Processing\r\n\r\nHTTP/1.1 200 OK\r\n\r\nfirst bytes");
    assertThat(seen).containsExactly("active", "first bytes");

    EmbeddedChannel refused = connect("");
    assertThatThrownBy(
            () -> answer(refused, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 503 No\r\n\r\n"))
        .rootCause()
        .hasMessageContaining("cannot connect to relay.example:443 (503)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''      | 407 No / Proxy-Authenticate: Basic realm=x | wants a login (407)",
        "jane:pw | 407 No / Proxy-Authenticate: Basic realm=x | rejects this user and password",
        "jane:pw | 407 No / Proxy-Authenticate: NTLM          | does not support (407)",
        "''      | 403 Forbidden              | does not allow connections to relay.example:443",
        "''      | 503 Service Unavailable    | cannot connect to relay.example:443 (503)",
        "''      | 101 Switching Protocols    | answers with the HTTP status 101",
        "''      | 302 Found                  | answers with the HTTP status 302",
      })
  void explainsARefusal(String credentials, String answer, String problem) {
    EmbeddedChannel channel = connect(credentials);
    assertThatThrownBy(
            () -> answer(channel, "HTTP/1.1 " + answer.replace(" / ", "\r\n") + "\r\n\r\n"))
        .hasRootCauseInstanceOf(IOException.class)
        .rootCause()
        .hasMessageStartingWith("the proxy http://")
        .hasMessageContaining("proxy.example:3128 ")
        .hasMessageContaining(problem)
        .hasMessageNotContainingAny("jane", "pw");
    assertThat(seen).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"SSH-2.0-OpenSSH_9.2", "HTTP/2 200"})
  void reportsThatTheServerIsNotAProxy(String greeting) {
    EmbeddedChannel channel = connect("");
    assertThatThrownBy(() -> answer(channel, greeting + "\r\n\r\n"))
        .rootCause()
        .hasMessage("http://proxy.example:3128 is not an HTTP proxy");
  }

  @Test
  void limitsTheLengthOfTheAnswer() {
    EmbeddedChannel channel = connect("");
    assertThatThrownBy(() -> answer(channel, "x".repeat(20_000)))
        .rootCause()
        .hasMessageContaining("is not an HTTP proxy");
  }
}
