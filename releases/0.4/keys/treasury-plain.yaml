# The keys of member plain of the group treasury. `igra keys restore FILE` brings them back into a cluster.
# Anybody who has this file can sign for the member.
group: treasury
member: plain
network: simnet
publicKey: cc1dd43851e1cc957f4427fefd5f15fe4139014ee33fc29b9d717d9b05346d47
transportId: 6b790610659fb3b396394e2e1eeaaf48c12b3c4fdfff0a80d8956b4446c8f729
keys: !plain |
  f60f481e39a62a1903e01b70a9966489b1c40e0fc64c21b56617213127ca64ff
  born 1799186171
  network simnet

  f51ce94e1e4d52cf2fc77e4562323929afc28ff69ac877650f9d8e55700eee31
  born 1799186171
  network simnet
