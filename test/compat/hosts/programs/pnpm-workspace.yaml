# A workspace of its own, so that installing the repository does not install these packages.
packages: []

# The layout that npm gives an application.
nodeLinker: hoisted

# Next.js needs sharp only for images.
overrides:
  "sharp:optional": "-"
