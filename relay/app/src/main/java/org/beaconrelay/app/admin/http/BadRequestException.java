package org.beaconrelay.app.admin.http;

/// An invalid request, with the status and text of the response.
public final class BadRequestException extends Exception {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String message;

  /// @param status HTTP status, 400 to 599
  /// @param message the problem, for the client
  public BadRequestException(int status, String message) {
    super(message, null, false, false); // without a stack trace, which is never printed
    this.status = status;
    this.message = message;
  }

  public Response toResponse() {
    Response response = Response.text(status, message);
    return status == 405 ? response.with("Allow", "GET, HEAD") : response;
  }
}
