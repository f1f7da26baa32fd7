package org.beaconrelay.app.options;

/// The headings of options in the help.
enum OptionGroup {
  RELAY("The relay"),
  IDENTITY("Identity"),
  STORE("Identity in OpenBao or Vault"),
  CONNECTIONS("Connections"),
  LINKS("Links"),
  OUTER_TLS("Outer TLS"),
  BYTES("Bytes"),
  TIMES("Timeouts (0 or off disables one)"),
  LIMITS("Limits"),
  ACCESS("Access"),
  REPLICAS("Replicas"),
  ADMIN_PORT("Admin port"),
  LOG("Connection log"),
  ACCESS_LOG("Access log"),
  CONFIGURATION("Configuration");

  final String heading;

  OptionGroup(String heading) {
    this.heading = heading;
  }
}
