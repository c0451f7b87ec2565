---------------------------- MODULE WalReconfig -----------------------------
(* Neon's specification, as cases/published/wal_reconfig.py restates it.    *)
EXTENDS MCProposerAcceptorReconfig, WalDonor

Donor(writer) == DonorOf(prop_state[writer], acc_state)
Symmetry == ProposerAcceptorSymmetry
=============================================================================
