# Roles with the permissions that people need to use the `igra` CLI. Apply them in the group's namespace, as
# docs/guides/grant-access.md describes. `igra-user` and `igra-token-keeper` cannot read the members' keys.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: igra-user
rules:
- apiGroups: [igra.dev]
  resources: [signergroups, grouppolicies]
  verbs: [get, list]
- apiGroups: [""]
  resources: [pods/portforward]
  verbs: [get, create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: igra-token-keeper
rules:
- apiGroups: [igra.dev]
  resources: [signergroups]
  verbs: [list]
- apiGroups: [""]
  resources: [secrets]
  # The Secret is named GROUP-tokens.
  resourceNames: [treasury-tokens]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: igra-founder
rules:
- apiGroups: [igra.dev]
  resources: [signergroups, grouppolicies]
  verbs: [get, list, watch, create, patch]
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, create, update, patch, delete]
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list]
- apiGroups: [""]
  resources: [pods/exec]
  verbs: [get, create]
# To test a member's Vault login before its keys are wrapped.
- apiGroups: [""]
  resources: [serviceaccounts/token]
  verbs: [create]
---
# Creates a group from its members' entries. It reads Secrets, but cannot decrypt keys that Vault has wrapped.
# Through a token Secret it can act as any ServiceAccount of the namespace, so none there may create or exec into pods.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: igra-creator
rules:
- apiGroups: [igra.dev]
  resources: [signergroups, grouppolicies]
  verbs: [get, list, create]
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, create]
- apiGroups: [""]
  resources: [pods]
  verbs: [get]
---
# For the person who holds one member's keys. It cannot read the other members' keys.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: igra-key-holder-alpha
rules:
- apiGroups: [igra.dev]
  resources: [signergroups, grouppolicies]
  verbs: [get, list]
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
- apiGroups: [""]
  resources: [secrets]
  # The member's key Secret is named GROUP-MEMBER.
  resourceNames: [treasury-alpha]
  verbs: [get]
