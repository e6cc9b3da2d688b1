{
  "amount": {
    "minSompi": 100000000,
    "maxSompi": 300000000000
  },
  "volumes": [
    {
      "name": "day",
      "window": {
        "seconds": 86400
      },
      "limitSompi": 200000000000,
      "scope": "group"
    }
  ],
  "destinations": {
    "allow": [
      "kaspasim:qznfp9k9c7t6kfj09uwl5zjyrlfradjy5x7ytqgfurtntkjlygp97za27qtcg"
    ]
  },
  "approvers": [
    {
      "name": "anna",
      "scheme": "schnorr",
      "publicKey": "d169291c690d7b6764c19abb53656b3da133d727b3f0ff77de3302feae8b5e6f"
    }
  ],
  "sources": [
    {
      "name": "desk",
      "deadlineSeconds": 86400,
      "api": {
        "approvers": [
          "anna"
        ],
        "approvals": 1
      }
    }
  ],
  "fee": {
    "maxSompiPerGram": 1000,
    "maxSompi": 100000000,
    "replaceAfterMs": 600000
  }
}
