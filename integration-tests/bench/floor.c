/*
 * The least that a durable write can cost on this machine: the benchmarks' yardstick.
 *
 * usage: floor DIRECTORY PORT [FOLLOWER_PORT [FOLLOWER_PORT]]
 *
 * One thread reads the RESP commands that have arrived on 127.0.0.1:PORT, appends them to a file
 * with one fdatasync, and answers +OK to each. It does not execute them.
 *
 * A follower is another instance of this program. The leader sends it each batch as one command
 * before its own sync, and answers when one follower has synced too: two disks of three.
 *
 * The file is a ring that is written once at the start, so a sync changes no metadata.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/uio.h>
#include <unistd.h>

#define OK "+OK\r\n"

enum {
  OK_BYTES = sizeof OK - 1,
  OKS_PER_WRITE = 1024,
  PAGE_BYTES = 4096,
  RING_BYTES = 64 << 20,
  FIRST_INPUT_BYTES = 64 << 10,
  MAX_INPUT_BYTES = 32 << 20,
  FULL_BATCH_BYTES = 8 << 20,
  MAX_BATCH_CLIENTS = 512,
  MAX_FOLLOWERS = 2,
  MAX_DIGITS = 9,
  WRONG_USE = 64,
};

struct client {
  int socket;
  char *input;
  size_t capacity, length;
  /* The whole commands at the start of the input. */
  size_t command_count, command_bytes;
};

struct batch {
  struct client *clients[MAX_BATCH_CLIENTS];
  /* The clients' commands, between a header and a trailer for the followers. */
  struct iovec parts[MAX_BATCH_CLIENTS + 2];
  int client_count;
  size_t bytes;
};

static int ring;
static size_t ring_position;
static struct pollfd followers[MAX_FOLLOWERS];
static int follower_count;
static size_t sent_batches, acknowledged_bytes[MAX_FOLLOWERS];
static char oks[OKS_PER_WRITE * OK_BYTES];

static void require(bool condition, const char *action) {
  if (!condition) {
    fprintf(stderr, "floor: %s failed: %m\n", action);
    exit(EXIT_FAILURE);
  }
}

static void create_ring(const char *directory) {
  static const char page[PAGE_BYTES];
  char *path;
  require(asprintf(&path, "%s/floor-XXXXXX", directory) > 0, "allocation");
  ring = mkstemp(path);
  require(ring >= 0 && unlink(path) == 0, "creating the file");
  free(path);
  /* After larger writes, the page cache would write back more than a page for each small sync. */
  for (size_t written = 0; written < RING_BYTES; written += PAGE_BYTES) {
    require(write(ring, page, PAGE_BYTES) == PAGE_BYTES, "filling the file");
  }
  require(fsync(ring) == 0, "fsync");
}

static struct sockaddr_in loopback(const char *port) {
  char *end;
  long number = strtol(port, &end, 10);
  if (*end != '\0' || number < 1 || number > 65535) {
    fprintf(stderr, "floor: '%s' is not a port\n", port);
    exit(WRONG_USE);
  }
  return (struct sockaddr_in){
      .sin_family = AF_INET, .sin_port = htons(number), .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

/* Accepted sockets inherit the options. */
static int new_socket(void) {
  int on = 1, descriptor = socket(AF_INET, SOCK_STREAM, 0);
  require(descriptor >= 0, "socket");
  require(setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) == 0, "setsockopt");
  require(setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0, "setsockopt");
  return descriptor;
}

enum parse { WHOLE, INCOMPLETE, MALFORMED };

/* Parses a line such as "$12\r\n" at *position, and advances past it. */
static enum parse parse_length(const struct client *client, char type, size_t *position,
                               size_t *value) {
  *value = 0;
  for (size_t at = *position; at + 1 < client->length; at++) {
    char byte = client->input[at];
    if (at == *position) {
      if (byte != type) return MALFORMED;
    } else if (byte == '\r') {
      *position = at + 2;
      return WHOLE;
    } else if (byte < '0' || byte > '9' || at - *position > MAX_DIGITS) {
      return MALFORMED;
    } else {
      *value = *value * 10 + (byte - '0');
    }
  }
  return INCOMPLETE;
}

static enum parse parse_command(const struct client *client, size_t *position) {
  size_t arguments, length;
  enum parse result = parse_length(client, '*', position, &arguments);
  for (; result == WHOLE && arguments > 0; arguments--) {
    result = parse_length(client, '$', position, &length);
    *position += length + 2;
  }
  return result == WHOLE && *position > client->length ? INCOMPLETE : result;
}

/* Returns false if the client has left, or has sent something that is not RESP or too large. */
static bool receive(struct client *client) {
  ssize_t count =
      read(client->socket, client->input + client->length, client->capacity - client->length);
  if (count <= 0) return false;
  client->length += count;
  if (client->length == client->capacity && client->capacity < MAX_INPUT_BYTES) {
    client->capacity *= 2;
    client->input = realloc(client->input, client->capacity);
    require(client->input != NULL, "allocation");
  }
  enum parse result;
  for (size_t position = 0; (result = parse_command(client, &position)) == WHOLE;) {
    client->command_count++;
    client->command_bytes = position;
  }
  return result != MALFORMED;
}

static void replicate(struct batch *batch) {
  char header[32];
  int header_bytes = snprintf(header, sizeof header, "*1\r\n$%zu\r\n", batch->bytes);
  batch->parts[0] = (struct iovec){header, header_bytes};
  batch->parts[batch->client_count + 1] = (struct iovec){"\r\n", 2};
  for (int i = 0; i < follower_count; i++) {
    ssize_t count = writev(followers[i].fd, batch->parts, batch->client_count + 2);
    require(count == (ssize_t)(header_bytes + batch->bytes + 2), "sending to a follower");
  }
  sent_batches++;
}

static void append(const struct batch *batch) {
  if (ring_position + batch->bytes > RING_BYTES) ring_position = 0;
  ssize_t count = pwritev(ring, batch->parts + 1, batch->client_count, ring_position);
  require(count == (ssize_t)batch->bytes, "writing the file");
  require(fdatasync(ring) == 0, "fdatasync");
  ring_position += batch->bytes;
}

static void await_one_follower(void) {
  for (bool committed = false; !committed;) {
    require(poll(followers, follower_count, -1) > 0, "poll");
    for (int i = 0; i < follower_count; i++) {
      if (followers[i].revents == 0) continue;
      char replies[PAGE_BYTES];
      ssize_t count = read(followers[i].fd, replies, sizeof replies);
      require(count > 0, "reading from a follower");
      acknowledged_bytes[i] += count;
      committed |= acknowledged_bytes[i] == sent_batches * OK_BYTES;
    }
  }
}

static void answer(struct client *client) {
  while (client->command_count > 0) {
    size_t count = client->command_count < OKS_PER_WRITE ? client->command_count : OKS_PER_WRITE;
    /* The next read notices a client that has left. */
    send(client->socket, oks, count * OK_BYTES, 0);
    client->command_count -= count;
  }
  client->length -= client->command_bytes;
  memmove(client->input, client->input + client->command_bytes, client->length);
  client->command_bytes = 0;
}

static void commit(struct batch *batch) {
  if (follower_count > 0) replicate(batch);
  append(batch);
  if (follower_count > 0) await_one_follower();
  for (int i = 0; i < batch->client_count; i++) answer(batch->clients[i]);
}

/* The listener has no client. */
static void watch(int events, int descriptor, struct client *client) {
  struct epoll_event event = {.events = EPOLLIN, .data.ptr = client};
  require(epoll_ctl(events, EPOLL_CTL_ADD, descriptor, &event) == 0, "epoll_ctl");
}

static void accept_client(int events, int listener) {
  struct client *client = malloc(sizeof *client);
  char *input = malloc(FIRST_INPUT_BYTES);
  require(client != NULL && input != NULL, "allocation");
  *client = (struct client){
      .socket = accept(listener, NULL, NULL), .input = input, .capacity = FIRST_INPUT_BYTES};
  require(client->socket >= 0, "accept");
  watch(events, client->socket, client);
}

static void serve_ready_clients(int events, int listener) {
  static struct epoll_event ready[MAX_BATCH_CLIENTS];
  static struct batch batch;
  batch.client_count = 0;
  batch.bytes = 0;
  int count = epoll_wait(events, ready, MAX_BATCH_CLIENTS, -1);
  for (int i = 0; i < count && batch.bytes < FULL_BATCH_BYTES; i++) {
    struct client *client = ready[i].data.ptr;
    if (client == NULL) {
      accept_client(events, listener);
    } else if (!receive(client)) {
      close(client->socket);
      free(client->input);
      free(client);
    } else if (client->command_count > 0) {
      batch.clients[batch.client_count++] = client;
      batch.parts[batch.client_count] = (struct iovec){client->input, client->command_bytes};
      batch.bytes += client->command_bytes;
    }
  }
  if (batch.client_count > 0) commit(&batch);
}

int main(int argc, char **argv) {
  if (argc < 3 || argc > 3 + MAX_FOLLOWERS) {
    fputs("usage: floor DIRECTORY PORT [FOLLOWER_PORT [FOLLOWER_PORT]]\n", stderr);
    return WRONG_USE;
  }
  struct sockaddr_in own = loopback(argv[2]);
  signal(SIGPIPE, SIG_IGN);
  for (int i = 0; i < OKS_PER_WRITE; i++) memcpy(oks + i * OK_BYTES, OK, OK_BYTES);
  for (int i = 3; i < argc; i++) {
    struct sockaddr_in address = loopback(argv[i]);
    int follower = new_socket();
    require(connect(follower, (struct sockaddr *)&address, sizeof address) == 0, "connect");
    followers[follower_count++] = (struct pollfd){.fd = follower, .events = POLLIN};
  }
  create_ring(argv[1]);
  int listener = new_socket(), events = epoll_create1(0);
  require(bind(listener, (struct sockaddr *)&own, sizeof own) == 0, "bind");
  require(listen(listener, SOMAXCONN) == 0, "listen");
  watch(events, listener, NULL);
  for (;;) serve_ready_clients(events, listener);
}
