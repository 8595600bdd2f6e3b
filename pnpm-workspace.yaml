packages:
  - packages/*
  - test

# No dependency runs code at install time; what they need ships prebuilt inside their packages.
allowBuilds:
  classic-level: false
  esbuild: false
  protobufjs: false

# Otherwise pnpm records its own version in a document at the start of the lockfile, and GitHub's
# dependency graph, which reads only the first document, raises no alerts. The scripts pin pnpm.
pmOnFail: ignore

engineStrict: true
