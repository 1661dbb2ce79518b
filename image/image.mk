# The disk image for boxes.

# zstd level of the root file system, from 1 to 22. Higher levels gain little, and take minutes.
IMAGE_LEVEL ?= 6
# The private key that signs updates. It is created if it does not exist.
IMAGE_KEY ?= update-key.pem

# tests/image/last_release.py updates a box that runs the image of the last release.
RELEASE_COMMIT = $(shell PYTHONPATH=tests/lib:tests/upgrade python3 -Bc 'import history; print(history.COMMITS[history.LAST])')

.PHONY: image image-test release-image

image: ## build: build the disk image and update file for boxes, in build/image; needs root [WEB=1 adds web pages, IMAGE_LEVEL=1 compresses faster]
	$(Q)tools/deps image
	$(Q)$(SOURCE_FILES) | COMMIT=$(COMMIT) WEB=$(WEB) image/build build/image $(IMAGE_LEVEL) '$(IMAGE_KEY)'

image-test: ## test: boot the disk image in virtual machines, and adopt them with a browser [WEB=1 TESTS=web_page]
	$(Q)tools/deps build image-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)! image/build --check 2>/dev/null || $(MAKE) --no-print-directory image WEB=$(WEB)
	$(Q)! test -e $(IMAGE_KEY) -a -n '$(if $(TESTS),$(findstring last_release,$(TESTS)),all)' || $(MAKE) --no-print-directory release-image
	$(Q)IMAGE_KEY='$(abspath $(IMAGE_KEY))' tests/image/run $(TESTS)

# Without git history, the test reports a skip.
release-image:
	$(Q)! git cat-file -e $(RELEASE_COMMIT) 2>/dev/null || $(MAKE) --no-print-directory build/image/release-$(RELEASE_COMMIT).img

# Built by that release's own scripts.
build/image/release-%.img: $(IMAGE_KEY)
	$(Q)mkdir -p $(basename $@) && git archive $* | tar -x -C $(basename $@)
	$(Q)MAKEFLAGS= make -C $(basename $@) image COMMIT=$* IMAGE_KEY='$(abspath $(IMAGE_KEY))'
	$(Q)mv $(basename $@)/build/image/yoke.img $@ && rm -rf --one-file-system $(basename $@)
