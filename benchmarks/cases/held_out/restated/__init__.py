"""Three more restated bugs, which are held out from tuning. Their names do not say which bugs they restate."""
