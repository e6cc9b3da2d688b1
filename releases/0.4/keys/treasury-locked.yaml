# The keys of member locked of the group treasury. `igra keys restore FILE` brings them back into a cluster.
# Anybody who has this file and its passphrase can sign for the member.
group: treasury
member: locked
network: simnet
publicKey: b24fff74d598706140448521320cb40a2ee5144b12d837b8402b4488144bef5a
transportId: 9aeb0ce31686ac0d176d06bba9236237f8610cc5c2a2fc3ae9876382caf3b6c4
keys: !encrypted
  argon2id:
    memoryKib: 65536
    passes: 3
    lanes: 4
    salt: 515382083885555c7556fb09fcd4e3ec
  nonce: 9021ae38a59115b79d91d5fcccb5d9cd1bafa655d9c25bda
  ciphertext: 4c9f4d0b9602f3d73c1d24f53aabb8288f13f59d9466ee3779209e0f34af89aa0d005d63a7deffac421d5ac3bdf423f44eb138c7f23419783e09c8d04ab23e6dc92bc81c9965a13a05270b0effbab54d73217d423900203fe793a247701fd03ebe24b8b2e23ef56e42834c2216b766c79a3275c32249c80c1743b359bff1bdfd0080e3803f7973ecd143261bb2eb3b140d3d3dc3a78ed42e47276dcdd1eb929f0b35a959b4607249d6cdb6d397b8130523e07b9f95cb0a31241ee0ab239e80003e1229a87e77b6f87b1b5326878917eaec
