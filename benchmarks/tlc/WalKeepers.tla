----------------------------- MODULE WalKeepers -----------------------------
(* Neon's specification, as cases/published/wal_keepers.py restates it.     *)
EXTENDS MCProposerAcceptorStatic, WalDonor

Donor(writer) == DonorOf(prop_state[writer], acc_state)
Symmetry == ProposerAcceptorSymmetry
=============================================================================
