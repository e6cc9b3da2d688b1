tokens:
- name: anna
  member: alpha
  hash: sha256:137bf1af74b853b51d329252079f94497b9a416dde7222f2063fed382be93edb
  roles:
  - admin
