# The files that users download.

RELEASE_TEST := build/release/test

.PHONY: manual release release-test test-release-files

manual: ## build: render the manual as web pages and a ZIP file, in build/manual (installs Sphinx first)
	$(Q)tools/deps manual
	$(Q)tools/manual/build build/manual

release: ## build: build and sign the images, all packages, the manual and a source archive, in build/release; needs root [IMAGE_KEY=PATH]
	$(if $(HAS_PLATFORM),$(error a release has all platforms; for one set of packages, run make deb with DEBIAN and ARCH))
	$(Q)tools/deps release
	$(Q)tools/release/build build/release '$(IMAGE_LEVEL)' '$(IMAGE_KEY)'

release-test: screen ## test: verify a release, install it on bare Debian and play; builds one with a test key, unless [YOKE_RELEASE=FOLDER IMAGE_KEY=PATH]
	$(Q)tools/deps release-test
ifdef YOKE_RELEASE
	$(Q)IMAGE_KEY='$(IMAGE_KEY)' tests/release/run $(TESTS)
else
	$(Q)! image/build --check 2>/dev/null || $(MAKE) --no-print-directory test-release-files
	$(Q)YOKE_RELEASE=$(RELEASE_TEST)/yoke-$(VERSION) IMAGE_KEY=$(RELEASE_TEST)/key.pem tests/release/run $(TESTS)
endif

test-release-files: $(RELEASE_TEST)/key.pem
	$(Q)grep -qs "$$(git rev-parse HEAD)" $(RELEASE_TEST)/yoke-$(VERSION)/build.txt || rm -rf $(RELEASE_TEST)/yoke-*
	$(Q)tools/release/build $(RELEASE_TEST) 1 $<

$(RELEASE_TEST)/key.pem:
	$(Q)mkdir -p $(@D) && openssl genpkey -algorithm ed25519 -out $@
