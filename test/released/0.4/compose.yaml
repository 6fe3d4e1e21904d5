services:
  pg1: { image: patroni-example }
  pg2: { image: patroni-example }
