// million LINKS COMMAND...: starts a relay, opens links to it, and checks it. Runs in the machine of perf/million.
// It is written in C because each instruction is emulated: a link costs six system calls, and four bytes.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include <unistd.h>

enum { BRIDGE = 1, BROKER = 2 };
enum { WAITING = 2, PAIRED = 3, REJECTED = 4 };
enum {
  BATCH = 512, // below --max-pending, and its bridges of one info_hash are below --max-waiting-per-hash
  PER_ADDRESS = 10,
  FIRST_ADDRESS = 0x7f010000,
  FIRST_PORT = 10000,
  PORTS = 50000,
  SAMPLES = 1000,
  SMALL = 250000, // with fewer links, the JVM itself is a large part of the process
  PATIENCE_S = 600,
};

static int links, opened, pairs, (*pair_sockets)[2];
static pid_t relay;
static bool failed;

static void check(bool good, const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  printf("%-8s", good ? "ok" : "FAILED");
  vprintf(format, arguments);
  puts("");
  va_end(arguments);
  failed |= !good;
}

static _Noreturn void give_up(const char *what, const char *why) {
  check(false, "%s: %s, after %d links", what, why, opened);
  exit(1);
}

static void need(bool good, const char *what) {
  if (!good) give_up(what, strerror(errno));
}

// The number behind the start of a line, or -1.
static long number(const char *path, const char *start) {
  FILE *file = fopen(path, "r");
  need(file, path);
  char line[1024];
  long value = -1;
  while (fgets(line, sizeof line, file))
    if (!strncmp(line, start, strlen(start))) value = strtod(line + strlen(start), NULL);
  fclose(file);
  return value;
}

static long process_kib(const char *field) {
  char path[32];
  sprintf(path, "/proc/%d/status", relay);
  return number(path, field);
}

static long kernel_kib(void) { return number("/proc/meminfo", "Slab:") + number("/proc/meminfo", "VmallocUsed:"); }

static void start(char **command) {
  int out = creat("/tmp/out", 0600);
  need(out >= 0 && (relay = fork()) >= 0, "start the relay");
  if (!relay) {
    dup2(out, STDOUT_FILENO);
    execv(command[0], command);
    give_up(command[0], strerror(errno));
  }
  while (number("/tmp/out", "ready ") < 0) {
    if (waitpid(relay, NULL, WNOHANG)) give_up("start the relay", "it has ended");
    usleep(200000);
  }
}

static int dial(int role, uint32_t hash) {
  struct sockaddr_in from = {AF_INET, htons(FIRST_PORT + opened % PORTS), {htonl(FIRST_ADDRESS + opened / PER_ADDRESS)}, {0}};
  struct sockaddr_in to = {AF_INET, htons(443), {htonl(INADDR_LOOPBACK)}, {0}};
  uint8_t announce[48] = {'B', 'C', 'N', '1', 1, role};
  memcpy(announce + 8, &hash, sizeof hash);
  int link = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  // The announce then carries the last ACK of the handshake, which saves a packet.
  need(link >= 0 && !setsockopt(link, IPPROTO_TCP, TCP_QUICKACK, &(int){0}, sizeof(int)), "create a socket");
  need(!bind(link, (void *)&from, sizeof from) && !connect(link, (void *)&to, sizeof to), "connect");
  need(send(link, announce, sizeof announce, MSG_NOSIGNAL) == sizeof announce, "announce");
  opened++;
  return link;
}

// Returns the pair_id of the frame.
static uint64_t await(int link, int type) {
  struct { uint8_t magic[4], type, code, retry[2]; uint64_t pair_id; } frame;
  do {
    ssize_t count = recv(link, &frame, sizeof frame, MSG_WAITALL);
    if (count != sizeof frame) give_up("read a frame", count < 0 ? strerror(errno) : "the link is closed");
    if (frame.type == REJECTED) {
      char code[32];
      sprintf(code, "reject code %d", frame.code);
      give_up("the relay has rejected a link", code);
    }
  } while (frame.type != type);
  return frame.pair_id;
}

// All pairs have one info_hash, as with one bridge CA. Each waiting link has its own, which takes the most memory.
static void open_batch(int count) {
  int sockets[BATCH], half = count / 2;
  uint64_t ids[BATCH];
  for (int i = 0; i < count; i++) sockets[i] = i < half ? dial(BRIDGE, opened + 1) : dial(i % 2 ? BROKER : BRIDGE, 0);
  // The last one first, so that this process is woken once.
  for (int i = count - 1; i >= 0; i--) ids[i] = await(sockets[i], i < half ? WAITING : PAIRED);
  for (int bridge = half; bridge < count; bridge += 2) {
    int broker = half + 1;
    while (broker < count && ids[broker] != ids[bridge]) broker += 2;
    if (broker >= count) give_up("pair", "no broker has the pair_id of a bridge");
    pair_sockets[pairs][0] = sockets[bridge];
    pair_sockets[pairs++][1] = sockets[broker];
  }
}

static void open_links(void) {
  // Otherwise each connection switches to the relay and back, which is slow in an emulator.
  need(!sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){1}), "raise the priority");
  for (int shown = 0; opened < links;) {
    alarm(PATIENCE_S);
    open_batch(links - opened < BATCH ? links - opened : BATCH);
    if (opened * 20L / links > shown) {
      shown = opened * 20L / links;
      fprintf(stderr, "...     %d links, %ld MiB\n", opened, process_kib("VmRSS:") / 1024);
    }
  }
  need(!sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){0}), "lower the priority");
}

static bool carries(int from, int to, uint64_t sent) {
  uint64_t received;
  return send(from, &sent, sizeof sent, MSG_NOSIGNAL) == sizeof sent &&
         recv(to, &received, sizeof received, MSG_WAITALL) == sizeof received && received == sent;
}

// Returns the bytes that were sent in each direction.
static long check_pairs(void) {
  int samples = pairs < SAMPLES ? pairs : SAMPLES, good = 0;
  for (int i = 0; i < samples; i++) {
    int *ends = pair_sockets[(long)i * pairs / samples];
    good += carries(ends[0], ends[1], i) && carries(ends[1], ends[0], ~i);
  }
  check(good == samples, "%d of %d sampled pairs carry bytes in both directions", good, samples);
  return samples * sizeof(uint64_t);
}

static void download(const char *page) {
  char command[128];
  alarm(PATIENCE_S);
  fprintf(stderr, "...     /%s\n", page);
  sprintf(command, ": >/tmp/%1$s; wget -q -O /tmp/%1$s http://127.0.0.1:9443/%1$s", page);
  if (system(command)) check(false, "/%s has not answered in full", page);
}

static void check_metrics(long bytes) {
  const struct { const char *name; long value; } expected[] = {
      {"beacon_links_opened_total ", links},
      {"beacon_links{state=\"waiting\"} ", links / 2},
      {"beacon_links{state=\"paired\"} ", links / 2},
      {"beacon_pairs ", pairs},
      {"beacon_bytes_total{direction=\"to_bridge\"} ", bytes},
      {"beacon_bytes_total{direction=\"to_broker\"} ", bytes},
      {"beacon_self_audit_ok ", 1},
      {"beacon_self_audit_failures_total ", 0},
      {"beacon_bugs_total ", 0},
  };
  // An audit may be on its way already. The second one from now has seen all links.
  download("metrics");
  long audits = number("/tmp/metrics", "beacon_self_audits_total "), more = 0;
  for (int tries = 0; tries < 20 && more < 2; tries++) {
    sleep(5);
    download("metrics");
    more = number("/tmp/metrics", "beacon_self_audits_total ") - audits;
  }
  check(more >= 2, "/metrics: %ld self-audits with all links open", more);
  for (size_t i = 0; i < sizeof expected / sizeof *expected; i++) {
    long value = number("/tmp/metrics", expected[i].name);
    check(value == expected[i].value, "/metrics: %s%ld, expected %ld", expected[i].name, value, expected[i].value);
  }
  printf("        event loops: %ld; limit: %ld links; heap: %ld of %ld MiB\n", number("/tmp/metrics", "beacon_event_loops "),
         number("/tmp/metrics", "beacon_links_limit "), number("/tmp/metrics", "beacon_heap_used_bytes ") >> 20,
         number("/tmp/metrics", "beacon_heap_limit_bytes ") >> 20);
}

// The position of a link in the order of opening, from the source of its JSON line, or -1.
static long link_of(const char *source) {
  char *rest = (char *)source - 1;
  long address = 0;
  for (int i = 0; i < 4; i++) address = address << 8 | strtol(rest + 1, &rest, 10);
  long port = strtol(rest + 1, NULL, 10) - FIRST_PORT, link = (address - FIRST_ADDRESS) * PER_ADDRESS + port % PER_ADDRESS;
  return link >= 0 && link < links && link % PORTS == port ? link : -1;
}

// Each link must have exactly one line in these files. Removes them, because they take memory.
static void check_lines(const char *what, const char *pattern) {
  static const char field[] = "\"source\":\"";
  bool *seen = calloc(links, sizeof *seen);
  need(seen, "allocate");
  int lines = 0, distinct = 0;
  glob_t files = {0};
  glob(pattern, 0, NULL, &files); // without a file, no link is counted
  for (size_t i = 0; i < files.gl_pathc; i++) {
    FILE *file = fopen(files.gl_pathv[i], "r");
    need(file, files.gl_pathv[i]);
    for (char line[1024]; fgets(line, sizeof line, file);) {
      const char *source = strstr(line, field);
      if (!source) continue;
      lines++;
      long link = link_of(source + strlen(field));
      if (link >= 0 && !seen[link]) seen[link] = true, distinct++;
    }
    fclose(file);
    unlink(files.gl_pathv[i]);
  }
  check(lines == links && distinct == links, "%s: %d lines, for %d of %d links", what, lines, distinct, links);
  globfree(&files);
  free(seen);
}

static void check_memory(const char *when, long kib, long idle_kib) {
  check((links < SMALL ? kib - idle_kib : kib) <= links,
        "process memory %s: %ld MiB; %ld bytes for each link, %ld above the idle relay", when, kib / 1024,
        kib * 1024 / links, (kib - idle_kib) * 1024 / links);
}

static void check_stop(void) {
  int status;
  fputs("...     stop\n", stderr);
  alarm(PATIENCE_S);
  need(!kill(relay, SIGTERM) && waitpid(relay, &status, 0) == relay, "stop the relay");
  check(!status, "stop: exit code %d", WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
  check_lines("connection log", "/tmp/links.log*");
}

static void on_alarm(int signal) {
  (void)signal;
  static const char message[] = "FAILED  the relay does not answer\n";
  _exit(write(STDOUT_FILENO, message, sizeof message - 1) < 0 ? 2 : 1);
}

int main(int count, char **arguments) {
  struct utsname system;
  if (count < 3) give_up("start", "perf/million runs this program");
  links = atoi(arguments[1]);
  need((pair_sockets = calloc(links / 4, sizeof *pair_sockets)) && !uname(&system), "start");
  setlinebuf(stdout);
  signal(SIGALRM, on_alarm);
  alarm(PATIENCE_S);
  start(arguments + 2);
  download("metrics"); // loads the code of the admin port
  long idle_kib = process_kib("VmRSS:"), idle_kernel_kib = kernel_kib();
  printf("        Linux %s; processors: %ld; machine: %ld MiB; idle relay: %ld MiB\n", system.release,
         sysconf(_SC_NPROCESSORS_ONLN), number("/proc/meminfo", "MemTotal:") / 1024, idle_kib / 1024);

  open_links();
  check(true, "%d links are open: %d wait, and %d are in %d pairs", opened, opened - 2 * pairs, 2 * pairs, pairs);
  check_metrics(check_pairs());
  check_memory("with all links", process_kib("VmRSS:"), idle_kib);
  long kernel = kernel_kib() - idle_kernel_kib;
  printf("        kernel memory: %ld MiB; %ld bytes for each link, with the sockets of both its ends\n", kernel / 1024,
         kernel * 1024 / links);
  download("disclose");
  check_lines("/disclose", "/tmp/disclose");
  printf("        process memory at its peak before the stop: %ld MiB\n", process_kib("VmHWM:") / 1024);
  check_stop();
  puts(failed ? "a check has failed" : "all checks passed");
  return failed;
}
