# The keys of member alpha of the group till. `igra restore FILE` brings them back into a cluster.
# Anybody who has this file can sign for the member.
group: till
member: alpha
network: simnet
publicKey: 9da56c3a966e7479429e21ee78d89fa7aa275be7476831ef61851aade66144e9
transportId: 73105bdda3413092bced03dc8f994c06d69e1d73b254d64c563879f4693bab4a
wallet:
  address: kaspasim:prhqknj2ggltkxf4w0gf3wv8u6855xmcxxtl6a54krz4rvp0udhlsdmg9n0ug
  threshold: 2
  members:
  - name: alpha
    network: simnet
    publicKey: 9da56c3a966e7479429e21ee78d89fa7aa275be7476831ef61851aade66144e9
    transportId: 73105bdda3413092bced03dc8f994c06d69e1d73b254d64c563879f4693bab4a
  - name: beta
    network: simnet
    publicKey: e996e10c605663002efb1665698bb564388e702e4365790dca2cf2190bf7b7a4
    transportId: c540934fc08e206d79ae8aec36e64a876bc7c1b69b8172ab424eac2542bf57c1
  - name: gamma
    network: simnet
    publicKey: d73f2f82f4220cc8cc288b15232e8b1d42a887c29bd88b904fb195c2237c8743
    transportId: e62fe22fa5908d0fbfaf4340e174a0bd07cfdd7907a75c866da9c09655e23f26
keys: !plain |
  02253218b1851012a3778dd075ceafff608e8534661fa499f9a81f5e5e02cb5c
  born 1798356042
  network simnet

  ac7f3887782d52f2964a404de5811f337ce798df2dc2d1e23177c3a99925c5a7
  born 1798356042
  network simnet
