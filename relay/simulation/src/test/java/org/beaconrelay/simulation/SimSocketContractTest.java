package org.beaconrelay.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.beaconrelay.machines.Loop;
import org.beaconrelay.machines.SocketContract;
import org.beaconrelay.machines.SocketFixture;
import org.beaconrelay.machines.SocketFixture.End;
import org.beaconrelay.machines.session.LocalSocket;

/// The contract on the simulation's model of a TCP socket.
final class SimSocketContractTest extends SocketContract {
  @Override
  protected SocketFixture connect() {
    World world = new World(1);
    world.settings.socketBytes = 1 << 16;
    return new Fixture(new SimProcess(world, "the test", SimCertificate.lasting("test")) {});
  }

  @Override
  protected ByteBuf allocate(int bytes) {
    return Unpooled.buffer(bytes);
  }

  private static final class Fixture implements SocketFixture {
    private static final int TIMEOUT_MS = 1_000;

    private final SimProcess process;
    private final LocalSocket local;
    private final Remote remote;

    Fixture(SimProcess process) {
      this.process = process;
      TcpEnd tcp = process.connectApplication(Line.LOOPBACK_US);
      SimLoop loop = process.loops.getFirst();
      remote = new SimRemote(process.time, tcp);
      local =
          CompletableFuture.supplyAsync(
                  () -> new ApplicationSocket(process, loop, tcp.peer()).local, loop::run)
              .join();
    }

    @Override
    public LocalSocket local() {
      return local;
    }

    @Override
    public Remote remote() {
      return remote;
    }

    @Override
    public boolean isTcp() {
      return true;
    }

    @Override
    public Loop otherLoop() {
      return process.loops.getLast();
    }

    @Override
    public boolean isOn(Loop loop) {
      return loop.equals(process.time.running);
    }

    @Override
    public void await(String wanted, BooleanSupplier condition) {
      for (int ms = 0; !condition.getAsBoolean(); ms++) {
        process.time.require(ms < TIMEOUT_MS, "not in time:", wanted);
        process.time.run(1);
      }
    }

    @Override
    public void close() {
      assertThat(process.allocator.usedBytes()).isZero();
    }
  }

  /// As on loopback, sent data has arrived when the call returns.
  private static final class SimRemote implements SocketFixture.Remote {
    private final Timeline time;
    private final TcpEnd tcp;
    private End end = End.NONE;

    SimRemote(Timeline time, TcpEnd tcp) {
      this.time = time;
      this.tcp = tcp;
    }

    @Override
    public int send(byte[] data, int offset) {
      int length = Math.clamp(tcp.roomBytes(), 0, data.length - offset);
      tcp.send(data, offset, length);
      time.run(1);
      return length;
    }

    @Override
    public byte[] receive() {
      byte[] data = new byte[tcp.readableBytes()];
      tcp.read(data, 0, data.length);
      if (tcp.hasFin()) {
        end = End.FIN;
      } else if (tcp.wasReset()) {
        end = End.RESET;
      }
      return data;
    }

    @Override
    public End end() {
      return end;
    }

    @Override
    public void shutdownOutput() {
      tcp.shutdownOutput();
      time.run(1);
    }

    @Override
    public void reset() {
      tcp.close(true);
      tcp.peer().onReset();
    }
  }
}
