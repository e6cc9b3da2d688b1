# A bridge that pays exits (withdrawals) from the Igra L2. Two of its three validators must sign each bridge message.
# The contract and validator addresses come from docs/examples: replace all of them.
apiVersion: igra.dev/v1alpha1
kind: GroupPolicy
metadata:
  name: bridge
spec:
  # The contract on the origin chain should enforce the same minimum and maximum, because it burns the funds before the
  # group sees the message. Keep max well below the spending limit: smaller exits overtake a large exit that is held by
  # the limit.
  amount: {min: "10", max: "100000"}
  volumes:
  - {name: day, window: {seconds: 86400}, limit: "1000000", scope: group}
  destinations:
    anyone: true
    deny:
    - kaspasim:qznfp9k9c7t6kfj09uwl5zjyrlfradjy5x7ytqgfurtntkjlygp97za27qtcg
  sources:
  - name: igra
    hyperlane:
      origin: 38833
      sender: "0x1111111111111111111111111111111111111111"
      treeHook: "0x2222222222222222222222222222222222222222"
      destination: 7
      recipient: "0x3333333333333333333333333333333333333333"
      # One more than the nonce of the last message that the bridge has ever paid, or 0 for a new bridge.
      firstNonce: FIRST_UNPAID_NONCE
      validators:
      - "0xE46223C261ED6ac44A8FcCA962e1261117C58aa1"
      - "0xCbBbae905BcF820FE3832533f4486823eC8806bE"
      - "0x183Bd8BA84B65d80Cdc2d07116FA8ddC427d7F3F"
      threshold: 2
      decoder: igra-exit
      # On mainnet, use "97b1" and "97b10000". For a testnet, ask the operators of the L2 for its lane (subnetwork).
      exit: {idPrefix: "97b4", lane: "97b40000", waitMs: 2000}
  # Each deposit adds a UTXO, and a transaction spends at most 64 UTXOs, so the group consolidates them.
  consolidate: {coins: 200, maxSompiPerGram: 100}
