# Relay, bridge and broker on one host: see docs/install.md. In production, each runs on its own host. Publish the port
# of the relay there, put its public name into BEACON_RELAY, and remove depends_on and extra_hosts.
name: beacon

x-beacon: &beacon
  image: localhost/beacon:0.8.0
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  mem_limit: 512m
  stop_grace_period: 40s # more than --drain-timeout
  healthcheck:
    # Not `beacon check`, which would connect to the service each time.
    test: [CMD, /usr/lib/beacon/bin/probe, "9443", /readyz]
    start_period: 1m

# Options are variables, so that `beacon check` and `beacon invite` find them too. No reload changes a variable: see
# "Without systemd" in docs/operations.md.
x-options: &options
  BEACON_IDENTITY: /var/lib/beacon/identity
  BEACON_ADMIN: 127.0.0.1:9443

services:
  relay:
    <<: *beacon
    command: [relay]
    environment:
      <<: *options
      BEACON_LISTEN: 0.0.0.0:8443
    volumes: [relay:/var/lib/beacon]
    ports: ["127.0.0.1:8443:8443"] # for the broker

  bridge:
    <<: *beacon
    command: [bridge]
    environment:
      <<: *options
      BEACON_RELAY: relay:8443
      BEACON_RELAY_PIN: ${RELAY_PIN:-}
      BEACON_SERVICE: ${SERVICE:-}
    volumes: [bridge:/var/lib/beacon] # has the bridge CA: back it up
    depends_on: [relay]

  broker:
    <<: *beacon
    command: [broker]
    environment:
      <<: *options
      BEACON_INVITE: ${INVITATION:-}
      BEACON_LISTEN: 127.0.0.1:8200 # anyone who can reach this port can reach the service
      BEACON_ADMIN: 127.0.0.1:9445
    healthcheck:
      test: [CMD, /usr/lib/beacon/bin/probe, "9445", /readyz]
      start_period: 1m
    volumes: [broker:/var/lib/beacon]
    # Do not publish its port instead: Docker's proxy would make a cut connection look complete.
    network_mode: host
    extra_hosts: ["relay:127.0.0.1"] # the invitation has the bridge's name for the relay
    depends_on: [relay]

volumes:
  relay:
  bridge:
  broker:
