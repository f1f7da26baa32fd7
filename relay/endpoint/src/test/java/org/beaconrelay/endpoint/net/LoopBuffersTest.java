package org.beaconrelay.endpoint.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Which buffers a loop uses again for reads.
final class LoopBuffersTest {
  private final LoopBuffers buffers = new LoopBuffers();

  @AfterEach
  void free() {
    buffers.free();
  }

  @Test
  void aBufferIsTakenAgainOnlyAfterItsLastSliceWasReleased() {
    ByteBuf first = buffers.forRead(512).writeLong(7);
    ByteBuf slice = first.slice().retain();
    first.release();

    ByteBuf second = buffers.forRead(512).writeLong(8);
    assertThat(slice.readLong()).isEqualTo(7);
    slice.release();

    ByteBuf larger = buffers.forRead(1_024);
    ByteBuf third = buffers.forRead(512);
    assertThat(larger.capacity()).isEqualTo(1_024);
    assertThat(third).isSameAs(first);
    assertThat(third.isReadable()).isFalse();
    List.of(second, larger, third).forEach(ByteBuf::release);
  }

  @Test
  void itKeepsOnlyAFewSmallOnesUntilItIsFreed() {
    assertThat(buffers.forRead(16 << 10).release()).isTrue();
    List<ByteBuf> small = Stream.generate(() -> buffers.forRead(512)).limit(100).toList();
    small.forEach(ByteBuf::release);
    assertThat(small).filteredOn(each -> each.refCnt() > 0).hasSize(8);

    buffers.free();
    assertThat(small).allMatch(each -> each.refCnt() == 0);
  }
}
