.PHONY: lint

lint: ## test: run the linters and type checkers on new files (installs them first) [SINCE=COMMIT]
	$(Q)tools/deps lint
	$(Q)tools/lint/run --self-test $(if $(SINCE),--since $(SINCE))
