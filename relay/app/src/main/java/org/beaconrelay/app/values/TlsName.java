package org.beaconrelay.app.values;

import org.beaconrelay.endpoint.bridge.NamedService;

/// The name that clients expect in the certificate of a service: `vault.example.com`, or
/// `vault=vault.example.com` for one of several services.
///
/// @param service empty for every service
/// @param host a host name or IP address
public record TlsName(String service, String host) {
  public static final ValueType<TlsName> TYPE =
      ValueType.of("[SERVICE=]HOST", TlsName::parse, TlsName::toString);

  private static TlsName parse(String text) throws BadValueException {
    int equals = text.indexOf('=');
    String service = equals < 0 ? "" : text.substring(0, equals);
    if (!NamedService.isName(service)) {
      throw new BadValueException("write HOST, or SERVICE=HOST as in vault=vault.example.com");
    }
    // People copy the address of a client, whose port does not matter here.
    return new TlsName(service, HostPorts.parse(text.substring(equals + 1), 1).host());
  }

  @Override
  public String toString() {
    return service.isEmpty() ? host : service + "=" + host;
  }
}
