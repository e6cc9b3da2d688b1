# A signer's policy file with the bridges from docs/reference/sources.md. Use it only on simnet: the contract addresses
# are made up, and the signed messages in this directory are public, so anyone could have them paid.
destinations: {anyone: true}
sources:
- name: ethereum
  hyperlane:
    origin: 1
    sender: "0x1111111111111111111111111111111111111111"
    treeHook: "0x2222222222222222222222222222222222222222"
    destination: 7
    recipient: "0x3333333333333333333333333333333333333333"
    firstNonce: 0
    validators:
    - "0xE46223C261ED6ac44A8FcCA962e1261117C58aa1"
    - "0xCbBbae905BcF820FE3832533f4486823eC8806bE"
    - "0x183Bd8BA84B65d80Cdc2d07116FA8ddC427d7F3F"
    threshold: 2
    decoder: warp
    decimals: 18
- name: base
  hyperlane:
    origin: 8453
    sender: "0x1111111111111111111111111111111111111111"
    treeHook: "0x2222222222222222222222222222222222222222"
    destination: 7
    firstNonce: 0
    validators:
    - "0xE46223C261ED6ac44A8FcCA962e1261117C58aa1"
    - "0xCbBbae905BcF820FE3832533f4486823eC8806bE"
    - "0x183Bd8BA84B65d80Cdc2d07116FA8ddC427d7F3F"
    threshold: 2
    decoder: igra-v1
- name: igra
  hyperlane:
    origin: 38833
    sender: "0x1111111111111111111111111111111111111111"
    treeHook: "0x2222222222222222222222222222222222222222"
    destination: 7
    recipient: "0x3333333333333333333333333333333333333333"
    firstNonce: 0
    validators:
    - "0xE46223C261ED6ac44A8FcCA962e1261117C58aa1"
    - "0xCbBbae905BcF820FE3832533f4486823eC8806bE"
    - "0x183Bd8BA84B65d80Cdc2d07116FA8ddC427d7F3F"
    threshold: 2
    decoder: igra-exit
    exit: {idPrefix: "97b4", lane: "97b40000", waitMs: 2000}
- name: arbitrum
  layerzero:
    origin: 30110
    sender: "0x1111111111111111111111111111111111111111"
    destination: 30999
    receiver: "0x3333333333333333333333333333333333333333"
    firstNonce: 1
    decimals: 6
    confirmations: 20
    vid: 999
    target: "0x5555555555555555555555555555555555555555"
    verifiers:
    - name: north
      signers: ["0x60a9b6BFE437F1b76B777DeBf61f3B05639CeC2c", "0x19E02FC750ec6d3Deb10c1fecc0A9D41A75e9f28"]
      threshold: 2
    - {name: east, signers: ["0xb3dB6C6C70A8FDc3F04821f42418A0Cd07655a65"], threshold: 1, optional: true}
    - {name: west, signers: ["0x43CAF23a79c545340Fa9b360Ead55Efe6285B791"], threshold: 1, optional: true}
    optionalThreshold: 1
