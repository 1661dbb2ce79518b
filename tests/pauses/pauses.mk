# Suites with injected pauses, to find races.

.PHONY: pauses

pauses: ## test: run the network, control, venue and relay tests with random pauses [SEED=N TESTS="netns/pairing venue"]
	$(Q)for group in check control-test venue-test relay-test; do tools/deps $$group || exit; done
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(TEST_MODULES) $(TEST_TOOLS) $(BUILD)/pjlink/node_modules
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/pauses/run $(if $(SEED),--seed $(SEED)) $(TESTS)
