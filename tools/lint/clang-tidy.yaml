Checks: >
  -*,
  bugprone-*,
  -bugprone-easily-swappable-parameters,
  -bugprone-implicit-widening-*,
  clang-analyzer-*,
  -clang-analyzer-security.insecureAPI.*
WarningsAsErrors: '*'
CheckOptions:
  - key: bugprone-reserved-identifier.AllowedIdentifiers
    value: _GNU_SOURCE;_DEFAULT_SOURCE
