// Starts Beacon in the image, which has no shell for the launcher of the other packages. Relay and bridge get their
// own options for Java.
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

#define ROOT "/usr/lib/beacon"
#define JAVA ROOT "/runtime/bin/java"

static char *options_of(const char *name) {
  // `prove` passes its options on to its relays.
  if (strcmp(name, "relay") == 0 || strcmp(name, "prove") == 0) {
    return "@" ROOT "/lib/image-relay.options";
  }
  if (strcmp(name, "bridge") == 0 || strcmp(name, "broker") == 0) {
    return "@" ROOT "/lib/image-endpoint.options";
  }
  return "@" ROOT "/lib/image.options";
}

int main(int count, char **given) {
  // Three more: the file of options, the closing null pointer, and Java's name if `count` is 0.
  char **command = calloc(count + 3, sizeof *command);
  if (command != NULL) {
    command[0] = JAVA;
    command[1] = options_of(count > 1 ? given[1] : "");
    for (int i = 1; i < count; i++) {
      command[i + 1] = given[i];
    }
    execv(JAVA, command);
  }
  fprintf(stderr, "beacon: cannot start Java: %s\n", strerror(errno));
  return EX_UNAVAILABLE;
}
