packages:
  - packages/*
  - test

# No dependency runs code at install time; what they need ships prebuilt inside their packages.
onlyBuiltDependencies: []
ignoredBuiltDependencies:
  - classic-level
  - esbuild
  - protobufjs

# Frameworks of the adapters' tests, which run on Node 20, too. These two parts of them want Node 22 in their last versions: Nest checks
# uploads with the first, Fastify answers requests without a socket with the second.
overrides:
  "@nestjs/common>file-type": 21.3.4
  "fastify>light-my-request": 6.6.0
