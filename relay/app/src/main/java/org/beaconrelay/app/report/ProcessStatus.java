package org.beaconrelay.app.report;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.beaconrelay.endpoint.text.JsonValue;

/// What `/status` of a bridge or broker says about its health. Its texts can contain what a peer
/// has sent.
///
/// @param role empty if the page names none
/// @param problems all that needs attention
/// @param serviceProblems why listeners of a broker lead nowhere
/// @param isApplied whether its files have the content that it uses
/// @param isTooOld whether the page has no list of problems, so that it can hide some
public record ProcessStatus(
    String role,
    boolean isReady,
    List<String> notReadyReasons,
    List<String> problems,
    List<String> serviceProblems,
    boolean isApplied,
    boolean isTooOld) {
  static ProcessStatus parse(InputStream page) throws IOException {
    JsonValue status = JsonValue.read(page);
    return new ProcessStatus(
        status.at("/role").text(),
        Boolean.parseBoolean(status.at("/ready").text()),
        status.at("/not_ready_reasons").texts(),
        status.at("/problems").texts(),
        status.at("/service_problems").texts(),
        status.at("/not_applied").elements().isEmpty(),
        !status.fields().containsKey("problems"));
  }
}
