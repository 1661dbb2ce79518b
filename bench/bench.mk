# What is measured; `make check-dev` asserts of it only what no load can change.

BENCH_CORE := $(BUILD)/bench/frames $(BUILD)/bench/growth
# Beside whole processes: the least that one could do, and who takes their times.
BENCH_BARE := $(BUILD)/bench/bare $(BUILD)/bench/spawn
BENCH_PROGRAMS := $(BENCH_CORE) $(BENCH_BARE)
ROUNDS ?= 15

.PHONY: bench bench-backup bench-network bench-multiview bench-retune bench-sources bench-web bench-frames bench-processes bench-page bench-scenarios bench-upload bench-usb bench-usb-link bench-compare

bench: bench-frames bench-processes ## benchmark: run the message and process benchmarks [ROUNDS=15 QUICK=1]

bench-frames: $(BENCH_CORE) $(BUILD)/yoke-snoop ## benchmark: run only the message benchmarks [ROUNDS=15]
	$(Q)BUILD=$(BUILD) bench/run --rounds $(ROUNDS)

bench-processes: ## benchmark: run only the process benchmarks [ROUNDS=15 QUICK=1 ONLY="pair loss"]
	$(Q)tools/deps bench
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BENCH_BARE) $(BUILD)/tests/flood $(patsubst %,$(BUILD)/tests/preload/%.so,disk clock turns)
	$(Q)BUILD=$(BUILD) bench/processes --rounds $(ROUNDS) $(if $(QUICK),--quick) $(ONLY)

bench-page: ## benchmark: benchmark the web UI with 400 screens in Chromium [BASE_BUILD=folder ROUNDS=3]
	$(Q)tools/deps browser
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)BUILD=$(BUILD) bench/page $(if $(filter-out file,$(origin ROUNDS)),--rounds $(ROUNDS)) $(addprefix --base ,$(BASE_BUILD))

bench-scenarios: screen encoder deb ## benchmark: time the scenarios of some tests: floods, a cut link, a player's restart [ONLY="netns relay screen"]
	$(Q)for group in check relay-test screen-test; do tools/deps $$group || exit; done
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/tests/flood
	$(Q)BUILD=$(BUILD) bench/scenarios $(ONLY)

bench-sources: encoder ## benchmark: measure the CPU time of image sources and of prepared videos
	$(Q)tools/deps screen-test
	$(Q)BUILD=$(BUILD) bench/loops
	$(Q)BUILD=$(BUILD) bench/stills

bench-multiview: screen encoder ## benchmark: measure four 1080p tiles on one display
	$(Q)tools/deps screen-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)BUILD=$(BUILD) bench/multiview

bench-retune: screen encoder ## benchmark: measure a change of TV channel, from the request to the picture
	$(Q)tools/deps screen-test
	$(Q)BUILD=$(BUILD) bench/retune

bench-web: web ## benchmark: compare a still web page with a still desktop, and reload it 300 times
	$(Q)tools/deps screen-test
	$(Q)BUILD=$(BUILD) bench/web

.PHONY: bench-gateway
bench-gateway: gateway encoder preview ## benchmark: measure browser screens [ONLY="change switch try page one eight sixteen live long" MINUTES=30 BASE_BUILD=folder]
	$(Q)tools/deps gateway-test gateway-long try
	$(Q)BUILD=$(BUILD) bench/gateway --rounds $(ROUNDS) $(addprefix --minutes ,$(MINUTES)) $(addprefix --base ,$(BASE_BUILD)) $(ONLY)

.PHONY: bench-present bench-present-cpu
bench-present-cpu: screen encoder ## benchmark: compare a presentation's CPU time with encoding it again
	$(Q)tools/deps present-test
	$(Q)BUILD=$(BUILD) bench/present-cpu

bench-present: screen encoder ## benchmark: measure presenting from Chromium [ONLY="slide film outage ..." MINUTES=30]
	$(Q)tools/deps present-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/tests/sound_card.so
	$(Q)BUILD=$(BUILD) bench/present --rounds $(ROUNDS) $(addprefix --minutes ,$(MINUTES)) $(ONLY)

bench-network: encoder ## benchmark: compare the CPU time of relaying network streams with ffmpeg
	$(Q)tools/deps screen-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)BUILD=$(BUILD) bench/network

# The default of ROUNDS is for much shorter rounds.
bench-usb: ## benchmark: compare encrypted with plain USB/IP in virtual machines [ROUNDS=5 DEBIAN=13]
	$(Q)tools/deps lab
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)BUILD=$(BUILD) bench/usb $(if $(filter-out file,$(origin ROUNDS)),--rounds $(ROUNDS)) $(addprefix --kernel ,$(DEBIAN))

.PHONY: bench-desk
bench-desk: ## benchmark: compare a desk's switch and keys with USB/IP in virtual machines [ROUNDS=3 DEBIAN=13]
	$(Q)tools/deps lab
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)BUILD=$(BUILD) bench/desk $(if $(filter-out file,$(origin ROUNDS)),--rounds $(ROUNDS)) $(addprefix --kernel ,$(DEBIAN))

bench-usb-link: ## benchmark: compare the encrypted USB link with plain TCP, without emulation [ROUNDS=5]
	$(Q)tools/deps check
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)BUILD=$(BUILD) bench/usb-link $(if $(filter-out file,$(origin ROUNDS)),--rounds $(ROUNDS))

.PHONY: bench-encryption
bench-encryption: ## benchmark: measure what encrypted video costs [ROUNDS=4 ONLY="cpu rotation"]
	$(Q)tools/deps bench-media screen-basics
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(addprefix $(BUILD)/yoke-,player.so encoder web)
	$(Q)BUILD=$(BUILD) bench/encryption $(if $(filter-out file,$(origin ROUNDS)),--rounds $(ROUNDS)) $(ONLY)

bench-upload: encoder ## benchmark: compare an upload to a box with curl and nginx [MB=1000 ROUNDS=3]
	$(Q)tools/deps bench-upload
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)BUILD=$(BUILD) bench/upload $(if $(filter-out file,$(origin ROUNDS)),--rounds $(ROUNDS)) $(addprefix --mb ,$(MB))

bench-backup: ## benchmark: compare the download of a backup with tar [MB=2000 ROUNDS=3]
	$(Q)tools/deps bench-backup
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)BUILD=$(BUILD) bench/backup $(if $(filter-out file,$(origin ROUNDS)),--rounds $(ROUNDS)) $(addprefix --mb ,$(MB))

bench-compare: $(BENCH_CORE) ## benchmark: benchmark this tree against another commit: BASE=rev [ROUNDS=15]
	$(Q)BUILD=$(BUILD) bench/run --rounds $(ROUNDS) --base $(or $(BASE),$(error give BASE=rev))

# It counts every allocation, so the compiler is to take none of them for its own.
$(BUILD)/bench/%.o: bench/%.c
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CPPFLAGS) -Ibench $(PKG_CFLAGS) $(ALL_CFLAGS) -fno-builtin-malloc -MMD -MP -c -o $@ $<

$(BENCH_CORE): $(BUILD)/bench/%: $(BUILD)/bench/%.o $(BUILD)/bench/common.o $(BUILD)/libcore.a
	$(Q)$(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS) -o $@ $^ $(PKG_LIBS)

$(BENCH_BARE): $(BUILD)/bench/%: $(BUILD)/bench/%.o
	$(Q)$(CC) $(ALL_CFLAGS) $(ALL_LDFLAGS) -o $@ $^ $(shell $(PKG_CONFIG) --libs libcrypto)
