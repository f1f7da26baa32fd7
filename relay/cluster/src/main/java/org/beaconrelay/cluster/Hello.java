package org.beaconrelay.cluster;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// The first message of each member on a connection, after the [dialled address][MemberConnection].
///
/// ```text
/// offset  size  field
/// 0       4     "BCNC"
/// 4       1     version of the cluster protocol
/// 5       1     1 if the relay demands proofs of possession, otherwise 0
/// 6       2     port of the cluster
/// 8       2     port for hops
/// 10      8     id: a random number that a relay chooses when it starts
/// ```
///
/// The first five bytes are the same in all versions.
record Hello(boolean requireProof, int port, int hopPort, long id) {
  static final int VERSION = 1;

  private static final int MAGIC = 0x42434E43;

  void write(DataOutputStream out) throws IOException {
    out.writeInt(MAGIC);
    out.writeByte(VERSION);
    out.writeBoolean(requireProof);
    out.writeShort(port);
    out.writeShort(hopPort);
    out.writeLong(id);
    out.flush();
  }

  /// @throws UnfitMemberException if the other side has another version, or is no relay
  static Hello read(DataInputStream in) throws IOException {
    if (in.readInt() != MAGIC) {
      throw new UnfitMemberException("is not a member of a cluster of relays");
    }
    int version = in.readUnsignedByte();
    if (version != VERSION) {
      throw new UnfitMemberException(
          "has version %d of the cluster protocol, and this relay version %d. Their links are not paired with each other: run the same version of Beacon on all replicas"
              .formatted(version, VERSION));
    }
    return new Hello(
        in.readBoolean(), in.readUnsignedShort(), in.readUnsignedShort(), in.readLong());
  }
}
