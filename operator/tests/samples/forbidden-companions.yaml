# Changes that the operator's account may not make to a companion, under words of the refusal. Each is a strategic merge
# patch of the container, of a volume, or of the pod's spec or labels. OWN stands for the companion's name.
the image must be:
- container: {image: other.example/signer}
one container:
- pod: {initContainers: [{name: first, image: "igra.dev/signer:test"}]}
- pod: {containers: [{name: second, image: "igra.dev/signer:test"}]}
no other command:
- container: {command: [cat]}
- container: {command: null}
- container: {command: [igra, reserve, lock]}
- container: {command: [igra, backup, --to=/tmp]}
- container: {lifecycle: {preStop: {exec: {command: [env]}}}}
- container: {startupProbe: {exec: {command: [env]}}}
- container: {livenessProbe: {httpGet: null, exec: {command: [env]}}}
- container: {readinessProbe: {httpGet: null, exec: {command: [env]}}}
no other host:
- container: {readinessProbe: {httpGet: {host: other.example}}}
no other arguments:
- container: {args: [--config=/etc/igra/access/api.token]}
- container: {args: [--config, /proc/self/environ]}
- container: {args: [--token-file=/etc/igra/identity/token]}
- container: {args: [--checkpoints=/etc/igra/access]}
- container: {args: [--to=/tmp]}
- container: {args: [--config=/etc/igra/refill/refill.key]}
- container: {args: [--key=/etc/igra/access/api.token]}
against its Secret:
- container: {args: [--keep=1]}
may not refer to a variable:
- container: {args: [--allowed-by=OWN, "--url=https://other.example/$(ORIGIN_RPC)"]}
- container: {args: [--allowed-by=OWN, "--url=https://other.example/$$$(ORIGIN_RPC)"]}
- container: {env: [{name: AWS_ROLE_ARN, value: $(AWS_SECRET_ACCESS_KEY)}]}
no other environment variables:
- container: {envFrom: [{secretRef: {name: treasury-alpha}}]}
- container: {env: [{name: ORIGIN_RPC, valueFrom: {secretKeyRef: {name: treasury-alpha, key: signing.key}}}]}
- container: {env: [{name: signing.key, valueFrom: {secretKeyRef: {name: treasury-alpha, key: signing.key}}}]}
- container: {env: [{name: AWS_WEB_IDENTITY_TOKEN_FILE, value: /proc/self/environ}]}
- container: {env: [{name: AWS_CA_BUNDLE, value: /proc/self/environ}]}
- container: {env: [{name: LD_PRELOAD, value: /etc/igra/config/library}]}
- container: {env: [{name: ALLOW, value: keep=1, valueFrom: null}]}
- container: {env: [{name: ALLOW, valueFrom: {secretKeyRef: {name: other--backup, key: ALLOW}}}]}
- container: {env: [{name: ALLOW, valueFrom: {secretKeyRef: null, configMapKeyRef: {name: OWN, key: ALLOW}}}]}
- container: {env: [{name: AWS_ENDPOINT_URL, value: "https://other.example", valueFrom: null}]}
- container: {env: [{name: AWS_REGION, value: other.example/, valueFrom: null}]}
- container: {env: [{name: ORIGIN_RPC, value: "https://other.example", valueFrom: null}]}
- container: {env: [{name: ORIGIN_RPC, valueFrom: {secretKeyRef: {name: OWN, key: refill.key}}}]}
no other volumes:
- volume: {name: access, secret: {secretName: admin, items: [{key: api.token, path: api.token}]}}
- volume: {name: access, secret: {secretName: OWN, items: [{key: refill.key, path: api.token}]}}
- volume: {name: variables, secret: {secretName: OWN, items: null}}
- volume: {name: variables, secret: {secretName: OWN, items: [{key: signing.key, path: ALLOW}]}}
- volume: {name: variables, secret: {secretName: other--backup, items: [{key: ALLOW, path: ALLOW}]}}
- volume: {name: refill, secret: {secretName: refill, items: null}}
- volume: {name: refill, secret: {secretName: treasury-alpha, items: [{key: signing.key, path: refill.key}, {key: key.password, path: refill.password}]}}
- volume: {name: keys, secret: {secretName: treasury-alpha, items: [{key: signing.key, path: a}, {key: transport.key, path: b}]}}
- volume: {name: access, secret: {secretName: treasury-alpha, items: null}}
- volume: {name: access, secret: {secretName: treasury-alpha, items: [{key: signing.key, path: api.token}]}}
- volume: {name: access, secret: {secretName: account-token, items: [{key: token, path: api.token}]}}
- volume: {name: tls, secret: {secretName: treasury-tls, items: [{key: tls.crt, path: a}, {key: tls.key, path: b}]}}
- volume: {name: config, secret: {secretName: treasury-alpha}}
- volume: {name: config, configMap: {name: treasury-alpha}}
- volume: {name: data, persistentVolumeClaim: {claimName: treasury-alpha}}
- volume: {name: tmp, hostPath: {path: /var/lib/kubelet}}
- volume: {name: tmp, csi: {driver: secrets-store.csi.k8s.io}}
- volume: {name: vault, projected: {sources: [{serviceAccountToken: {audience: "igra:1", expirationSeconds: 600, path: token}}]}}
- volume: {name: identity, projected: {sources: [{serviceAccountToken: {audience: "igra:1", path: token}}]}}
- volume: {name: identity, projected: {sources: [{serviceAccountToken: {path: token}}]}}
- volume:
    name: identity
    projected: {sources: [{serviceAccountToken: {audience: sts.amazonaws.com, path: token}}, {secret: {name: treasury-alpha}}]}
usual paths:
- container: {terminationMessagePath: /etc/igra/refill/refill.key}
- container: {terminationMessagePath: /etc/igra/access/api.token}
- container: {volumeMounts: [{name: config, mountPath: /usr/local/bin}]}
- container: {volumeMounts: [{name: access, mountPath: /etc/igra/access, subPath: api.token}]}
DNS resolution:
- pod: {hostAliases: [{ip: 127.0.0.9, hostnames: [kaspad]}]}
no privileges:
- pod: {serviceAccountName: treasury-alpha}
- pod: {automountServiceAccountToken: true}
- pod: {hostPID: true}
- container: {securityContext: {capabilities: {add: [SYS_PTRACE]}}}
labels of a member:
- labels: {igra.dev/member: alpha}
