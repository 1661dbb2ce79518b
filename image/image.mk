# The disk image for boxes.

# zstd level of the root file system, from 1 to 22. Higher levels gain little, and take minutes.
IMAGE_LEVEL ?= 6

.PHONY: image image-test

image: ## build: build the disk image for boxes, in build/image; needs root [IMAGE_LEVEL=1 compresses faster]
	$(Q)tools/deps image
	$(Q)$(SOURCE_FILES) | COMMIT=$(COMMIT) image/build build/image $(IMAGE_LEVEL)

image-test: ## test: boot the disk image in virtual machines, and adopt them with a browser
	$(Q)tools/deps image-test
	$(Q)! image/build --check 2>/dev/null || $(MAKE) --no-print-directory image
	$(Q)tests/image/run $(TESTS)
