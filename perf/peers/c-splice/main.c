// The least that a relay with splice(2) has to do: one thread, edge-triggered epoll, no timeouts, no limits, no counters.
// It shows what the kernel alone costs. FRONT_PORT and BACK_PORT come from the environment.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

enum { MAX_FDS = 1 << 16, PIPE_BYTES = 1 << 20, PAGE_BYTES = 4096, EVENTS = 64 };

struct pipe { int read_fd, write_fd; };

// A socket, and the bytes from it to its peer. It has a pipe only while that holds bytes.
static struct end {
  bool is_open, has_ended, may_end;
  int peer;
  ssize_t in_pipe;
  struct pipe pipe;
} ends[MAX_FDS];

static struct pipe spare[MAX_FDS];
static int spares, epoll_fd;

static int check(int result, const char *what) {
  if (result < 0) err(1, "%s", what);
  if (result >= MAX_FDS) errx(1, "%s: too many descriptors", what);
  return result;
}

static struct pipe lease_pipe(void) {
  if (spares > 0) return spare[--spares];
  int fds[2];
  check(pipe2(fds, O_NONBLOCK), "pipe2");
  fcntl(fds[1], F_SETPIPE_SZ, PIPE_BYTES); // a smaller one works too
  return (struct pipe){fds[0], fds[1]};
}

static void close_end(int fd) {
  if (ends[fd].in_pipe > 0) {
    close(ends[fd].pipe.read_fd);
    close(ends[fd].pipe.write_fd);
  }
  ends[fd].is_open = false;
  close(fd);
}

// Moves bytes from fd to its peer until one of them blocks. Returns false after an error.
static bool pump(int fd) {
  struct end *end = &ends[fd];
  bool is_drained = false;
  while (!end->has_ended) {
    if (end->in_pipe == 0) {
      if (is_drained) return true;
      end->pipe = lease_pipe();
      ssize_t filled = splice(fd, NULL, end->pipe.write_fd, NULL, PIPE_BYTES, SPLICE_F_NONBLOCK | SPLICE_F_MOVE);
      if (filled <= 0) {
        spare[spares++] = end->pipe;
        end->has_ended = filled == 0;
        return filled == 0 ? shutdown(end->peer, SHUT_WR) == 0 : errno == EAGAIN;
      }
      end->in_pipe = filled;
      // Fewer bytes than the pipe has slots cannot have filled it, so the next call would only say EAGAIN.
      is_drained = filled < PIPE_BYTES / PAGE_BYTES && !end->may_end;
    }
    ssize_t sent = splice(end->pipe.read_fd, NULL, end->peer, NULL, end->in_pipe, SPLICE_F_NONBLOCK | SPLICE_F_MOVE);
    if (sent < 0) return errno == EAGAIN;
    end->in_pipe -= sent;
    if (end->in_pipe == 0) spare[spares++] = end->pipe;
  }
  return true;
}

static void on_ready(int fd, unsigned events) {
  int peer = ends[fd].peer;
  ends[fd].may_end |= events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR);
  bool works = !(events & ~EPOLLOUT) || pump(fd);
  if (works && (events & ~EPOLLIN) && ends[peer].in_pipe > 0) works = pump(peer);
  if (!works || (ends[fd].has_ended && ends[peer].has_ended)) {
    close_end(fd);
    close_end(peer);
  }
}

static void watch(int fd, unsigned events) {
  check(epoll_ctl(epoll_fd, EPOLL_CTL_ADD, fd, &(struct epoll_event){events, {.fd = fd}}), "epoll_ctl");
}

static int new_socket(void) {
  int fd = check(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), "socket");
  check(setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)), "TCP_NODELAY");
  return fd;
}

static struct sockaddr_in loopback(const char *variable) {
  if (!getenv(variable)) errx(64, "%s is not set", variable);
  return (struct sockaddr_in){
      .sin_family = AF_INET, .sin_port = htons(atoi(getenv(variable))), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

static void join(int front, const struct sockaddr_in *address) {
  int back = new_socket();
  if (connect(back, (const struct sockaddr *)address, sizeof *address) < 0 && errno != EINPROGRESS) err(1, "connect");
  ends[front] = (struct end){.is_open = true, .peer = back};
  ends[back] = (struct end){.is_open = true, .peer = front};
  watch(front, EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET);
  watch(back, EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET);
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  struct sockaddr_in front = loopback("FRONT_PORT"), back = loopback("BACK_PORT");
  int listener = new_socket();
  check(bind(listener, (struct sockaddr *)&front, sizeof front), "bind");
  check(listen(listener, SOMAXCONN), "listen");
  epoll_fd = check(epoll_create1(0), "epoll_create1");
  watch(listener, EPOLLIN);
  for (;;) {
    struct epoll_event ready[EVENTS];
    int count = epoll_wait(epoll_fd, ready, EVENTS, -1);
    bool accepts = false;
    for (int i = 0; i < count; i++) {
      int fd = ready[i].data.fd;
      accepts |= fd == listener;
      if (ends[fd].is_open) on_ready(fd, ready[i].events);
    }
    // Last, so that no event of a closed socket reaches a new one with the same number.
    if (accepts) join(check(accept4(listener, NULL, NULL, SOCK_NONBLOCK), "accept4"), &back);
  }
}
