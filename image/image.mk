# The disk image for boxes.

# zstd level of the root file system, from 1 to 22. Higher levels gain little, and take minutes.
IMAGE_LEVEL ?= 6
# The private key that signs updates. It is created if it does not exist.
IMAGE_KEY ?= update-key.pem

.PHONY: image image-test

image: ## build: build the disk image and update file for boxes, in build/image; needs root [WEB=1 adds web pages, IMAGE_LEVEL=1 compresses faster]
	$(Q)tools/deps image
	$(Q)$(SOURCE_FILES) | COMMIT=$(COMMIT) WEB=$(WEB) image/build build/image $(IMAGE_LEVEL) '$(IMAGE_KEY)'

image-test: ## test: boot the disk image in virtual machines, and adopt them with a browser [WEB=1 TESTS=web_page]
	$(Q)tools/deps build image-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)! image/build --check 2>/dev/null || $(MAKE) --no-print-directory image WEB=$(WEB)
	$(Q)IMAGE_KEY='$(abspath $(IMAGE_KEY))' tests/image/run $(TESTS)
