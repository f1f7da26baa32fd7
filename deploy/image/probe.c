// probe PORT PATH: exits with 0 if the admin port on 127.0.0.1 answers 200. Kubernetes cannot send a request to the
// loopback of a pod, and a second Java every few seconds would take the CPU time and memory of the first.
#include <err.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sysexits.h>
#include <unistd.h>

// Longer than the timeouts of the chart. Some container runtimes leave a probe running after those.
#define TIMEOUT_S 10
#define PASSED "HTTP/1.1 200 "

int main(int count, char **given) {
  if (count != 3) {
    errx(EX_USAGE, "give a port and a path, such as 9443 /readyz");
  }
  alarm(TIMEOUT_S);
  struct sockaddr_in admin = {
      .sin_family = AF_INET, .sin_port = htons(atoi(given[1])), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  int connection = socket(AF_INET, SOCK_STREAM, 0);
  if (connection < 0 || connect(connection, (struct sockaddr *)&admin, sizeof admin) != 0 ||
      dprintf(connection, "GET %s HTTP/1.0\r\n\r\n", given[2]) < 0) {
    err(EXIT_FAILURE, "cannot reach the admin port");
  }
  char status[sizeof PASSED] = "";
  if (recv(connection, status, sizeof status - 1, MSG_WAITALL) < 0) {
    err(EXIT_FAILURE, "the admin port gives no answer");
  }
  // The reason can name a relay, a service or a store, so it stays out of the pod's events.
  if (strcmp(status, PASSED) != 0) {
    errx(EXIT_FAILURE, "%s is not ok. `beacon status` has the reason", given[2]);
  }
  return EXIT_SUCCESS;
}
