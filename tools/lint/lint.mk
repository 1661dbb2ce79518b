.PHONY: lint

lint: ## test: run the linters and type checkers on new files (installs them first) [SINCE=COMMIT]
	$(Q)tools/deps lint
	$(Q)tests/check-page-layers --self-test
	$(Q)tests/check-page-layers
	$(Q)tools/lint/run --self-test $(if $(SINCE),--since $(SINCE))
