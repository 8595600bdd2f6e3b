# One member for development, at http://127.0.0.1:2379: docker compose -f examples/deploy/compose.yaml up --wait
# Other services of the project connect to http://conclave:2379. There is no TLS and no authentication.
name: conclave
services:
  conclave:
    build: { context: ../.., dockerfile: examples/deploy/Dockerfile }
    command:
      - serve
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://conclave:2379
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["data:/data"]
    healthcheck:
      test:
        [
          CMD,
          node,
          -e,
          "fetch('http://127.0.0.1:2379/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))",
        ]
      interval: 5s
      start_period: 30s
volumes:
  data:
