# For trying Igra on a laptop: one replica, plain-text logs, and groups that can be deleted without confirmation.
replicas: 1
logFormat: text
admission: {deletionGuards: false}
