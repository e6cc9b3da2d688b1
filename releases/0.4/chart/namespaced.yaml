# Restricts the operator and its permissions to the namespace treasury, which must exist.
watchNamespaces: [treasury]
