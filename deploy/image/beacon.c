// Starts Beacon in the image, which has no shell for the launcher of the other packages. A relay gets its own options
// for Java.
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

#define ROOT "/usr/lib/beacon"
#define JAVA ROOT "/runtime/bin/java"

int main(int count, char **given) {
  // Three more: the file of options, the closing null pointer, and Java's name if `count` is 0.
  char **command = calloc(count + 3, sizeof *command);
  if (command != NULL) {
    // `prove` passes its options on to its relays.
    int is_relay = count > 1 && (strcmp(given[1], "relay") == 0 || strcmp(given[1], "prove") == 0);
    command[0] = JAVA;
    command[1] = is_relay ? "@" ROOT "/lib/image-relay.options" : "@" ROOT "/lib/image.options";
    for (int i = 1; i < count; i++) {
      command[i + 1] = given[i];
    }
    execv(JAVA, command);
  }
  fprintf(stderr, "beacon: cannot start Java: %s\n", strerror(errno));
  return EX_UNAVAILABLE;
}
