# The volume of the database belongs to this name, so keep it when you rename the app.
name: "shop"

x-instance: &instance
  build: .
  restart: unless-stopped
  stop_grace_period: 15s
  depends_on: { db: { condition: service_healthy } }

x-shared: &shared
  DATABASE_URL: postgres://postgres:${POSTGRES_PASSWORD:?}@db/postgres
  # With a secret in .env, each instance serves /metrics and /dashboard/.
  OPERATOR_SECRET: ${OPERATOR_SECRET:-}
  # The demo sign-in of users.ts starts only with DEMO_SIGN_IN=on in .env.
  DEMO_SIGN_IN: ${DEMO_SIGN_IN:-}

# Replace the demo sign-in in users.ts before you publish a port beyond 127.0.0.1.
services:
  a:
    <<: *instance
    environment: { <<: *shared, INSTANCE_NAME: a }
    ports: ["127.0.0.1:3001:3000"]
  b:
    <<: *instance
    environment: { <<: *shared, INSTANCE_NAME: b }
    ports: ["127.0.0.1:3002:3000"]
  db:
    image: postgres:17
    restart: unless-stopped
    environment: { POSTGRES_PASSWORD: "${POSTGRES_PASSWORD:?}" }
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 2s, start_period: 30s }
    volumes: ["db:/var/lib/postgresql/data"]

volumes: { db: {} }
