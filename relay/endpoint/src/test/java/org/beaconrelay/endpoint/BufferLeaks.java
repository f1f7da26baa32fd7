package org.beaconrelay.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Fails a test class if Netty's leak detector has found a buffer that was never released. JUnit
/// applies it to all classes of this module: see its pom.xml.
public final class BufferLeaks implements AfterAllCallback {
  private static final BlockingQueue<String> LEAKS = new LinkedBlockingQueue<>();

  static {
    ByteBufUtil.setLeakListener((_, records) -> LEAKS.add(records));
  }

  /// Returns where the buffers were allocated that have leaked since the last call.
  static List<String> take() {
    System.gc();
    ByteBufAllocator.DEFAULT.directBuffer(1).release(); // the detector reports at an allocation
    List<String> leaks = new ArrayList<>();
    LEAKS.drainTo(leaks);
    return leaks;
  }

  @Override
  public void afterAll(ExtensionContext context) {
    assertThat(take()).as("leaked buffers, of this class or the one before it").isEmpty();
  }
}
