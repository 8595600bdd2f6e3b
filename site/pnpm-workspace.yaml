# A workspace of its own, so that installing the repository does not install the site's tools.
packages: []
