"""Deep bugs of `benchmarks.margins`, restated without processes. `benchmarks.global_bugs` explains the text files.

A restatement has the declared bounds of its original, and guarantees only. It keeps its messages in the state, as a
translation from TLA+ does, so its counterexample can be longer. The spelling varies on purpose:

    model        servers  state                    messages             a handler takes           quorum
    raft, lease  symbols  a map for each variable  a bag                the message               a helper
    membership   numbers  a map of records         a set, with removal  the message               a helper
    store        symbols  a map for each variable  a set, with removal  two servers               a count
    streamlet    numbers  a map of records         a set that grows     a server and the message  a count
    jolteon      symbols  a map for each variable  a set that grows     a server and the message  a parameter
    diem         symbols  a map for each variable  a set that grows     a server and two rounds   a count
"""
