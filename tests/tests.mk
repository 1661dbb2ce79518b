# The test targets, and the rules for the test programs.

# A box's codes and requests without TLS, for the tests that link control's core alone.
BOX_REQUEST_OBJECTS = $(filter-out %/link.o,$(call objects,box/link))

include tests/fuzz/fuzz.mk
include tests/sim/sim.mk
include tests/scale/scale.mk
include tests/pauses/pauses.mk
include tests/stages/stages.mk
include tests/upgrade/upgrade.mk

# tests/unit mirrors src without its groups; its top folder has the rigs.
# The programs share one folder, so names are unique.
UNIT_SOURCES := $(sort $(shell find tests/unit -name 'test_*.c'))
UNIT_TESTS := $(patsubst %.c,$(BUILD)/tests/%,$(notdir $(UNIT_SOURCES)))
UNIT_RIG := $(patsubst %.c,$(BUILD)/%.o,$(wildcard tests/unit/*.c))
TEST_MODULES := $(patsubst tests/modules/%.c,$(BUILD)/tests/modules/%.so,$(wildcard tests/modules/*.c))
TEST_PRELOADS := $(patsubst tests/preload/%.c,$(BUILD)/tests/preload/%.so,$(wildcard tests/preload/*.c))
TEST_MODULES += $(TEST_PRELOADS)
SOUND_CARD := $(BUILD)/tests/sound_card.so
OLD_PATTERN := $(BUILD)/tests/preload/old_pattern.so
NVDEC := $(BUILD)/tests/preload/nvdec.so
TEST_TOOLS := $(patsubst tests/vectors/%.c,$(BUILD)/tests/%,$(wildcard tests/vectors/*.c)) \
              $(patsubst tests/netns/%.c,$(BUILD)/tests/%,$(wildcard tests/netns/*.c))

.PHONY: tests test-programs check check-dev check-quick check-run check-all soak model
.PHONY: check-more check-more-run check-programs check-more-programs
.PHONY: check-format check-pure check-layers check-gen
.PHONY: screen-test screen-basics browser pictures control-test recovery-test venue-test relay-test gateway-test
.PHONY: present-test try-test lab debian-test devices-test devices-armhf

NETWORK_HELPERS := $(TEST_MODULES) $(TEST_TOOLS) $(UPGRADE_HELPERS)
check-programs: $(NETWORK_HELPERS) $(UNIT_TESTS) $(SIM) $(SIM_CONTROL) $(SIM_FOLDER)
check-more-programs: $(NETWORK_HELPERS) $(CORPUS_PROGRAMS) $(SCALE)
tests: check-programs check-more-programs $(BENCH_PROGRAMS)

screen-test: screen encoder gateway preview web deb ## test: test playback with real video on an X server
	$(Q)tools/deps screen-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) $(TEST_PRELOADS) $(SOUND_CARD) $(OLD_PATTERN) $(NVDEC) $(BUILD)/tests/probe_input
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/screen/run $(TESTS)

screen-basics: ## test: run single video tests without building packages first: TESTS=NAME
	$(Q)tools/deps screen-basics
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(addprefix $(BUILD)/yoke-,player.so encoder gateway web) $(TEST_PRELOADS) $(SOUND_CARD) $(OLD_PATTERN) $(NVDEC)
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/screen/run $(or $(TESTS),$(error name the tests, as in TESTS=media_capture; make screen-test runs all))

check: ## test: run the unit tests, the vectors and a few network tests, and print the totals [FAIL_FAST=1]
	$(Q)tools/deps check
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) check-run

check-more: ## test: run the other network and upgrade tests, the fuzzers' corpus and the scale test [FAIL_FAST=1]
	$(Q)tools/deps check
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) check-more-run

check-dev: test-programs ## test: check the source tree, the benchmarks and the test tools, and simulate more seeds
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/run $(or $(STAGES),--dev)

.PHONY: anywhere-test
anywhere-test: ## test: run the README's commands on other dates, in a path with a space, and under gVisor; needs root
	$(Q)tools/deps check demo-site anywhere-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(TEST_MODULES) $(TEST_TOOLS) $(UPGRADE_HELPERS)
	$(Q)BUILD=$(BUILD) tests/anywhere/run $(TESTS)

test-programs: ## build: build the programs and the tests, without running them
	$(Q)tools/deps check
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs tests

check-quick: ## test: run only the source checks and the unit tests
	$(Q)tools/deps check
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(UNIT_TESTS) $(TEST_MODULES)
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/run check-pure layers gen man docs protocol silent mutants unit

# In a whole run, tests/run builds the other test programs while the network tests wait.
IN_TURN := $(SAN)$(filter 1,$(FAIL_FAST))
check-run: programs $(if $(STAGES),tests,$(if $(IN_TURN),check-programs,$(NETWORK_HELPERS)))
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/run $(STAGES)

check-more-run: programs $(if $(IN_TURN),check-more-programs,$(NETWORK_HELPERS))
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/run --more

check-all: ## test: run all suites, including virtual machines, ARM, mutants, three Debian releases (over 12 hours)
	$(Q)tests/all --long

soak: screen ## test: run random simulations, fuzzers and slow tests [MINUTES=60, at least 11]
	$(Q)tools/deps fuzz
	$(Q)tools/deps screen-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) $(SIM) $(BUILD)/tests/verdict $(BUILD)/tests/preload/heap.so
	$(Q)tests/soak $(or $(MINUTES),60)

browser: ## test: test the web UI and the monitoring page in Chromium, and one journey also in Firefox and WebKitGTK
	$(Q)tools/deps browser engines
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/yoke-preview $(BUILD)/tests/flood $(BUILD)/browser/node_modules $(TEST_PRELOADS)
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/browser/run $(TESTS)

pictures: ## test: take and check screenshots of the web UI, in build/pictures
	$(Q)tools/deps browser
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/browser/node_modules
	$(Q)BUILD=$(BUILD) tests/browser/pictures $(TESTS)

$(BUILD)/browser/node_modules: tests/browser/package.json tests/browser/package-lock.json
$(BUILD)/pjlink/node_modules: tests/venue/pjlink/package.json tests/venue/pjlink/package-lock.json
$(BUILD)/clients/node_modules: tests/clients/package.json tests/clients/package-lock.json
$(BUILD)/browser/node_modules $(BUILD)/pjlink/node_modules $(BUILD)/clients/node_modules:
	@mkdir -p $(@D)
	$(Q)cp $^ $(@D) && cd $(@D) && { "$(CURDIR)/tools/retry" npm ci --ignore-scripts --no-audit --no-fund --loglevel=error || \
	    { rm -rf node_modules; exit 1; }; }

control-test: ## test: test the control server's API and panel protocols with third-party clients
	$(Q)tools/deps control-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(TEST_PRELOADS)
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/control/run $(TESTS)

.PHONY: clients-test
clients-test: ## test: generate a TypeScript client from the OpenAPI document, and run it against the control server
	$(Q)tools/deps clients-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/clients/node_modules
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/clients/run $(TESTS)

RECOVERY_ENCODER = $(if $(if $(TESTS),$(filter page_laptop% page_key% page_backup%,$(TESTS)),all),encoder)
recovery-test: ## test: break sites of boxes, and recover them without a shell
	$(Q)tools/deps control-test browser $(RECOVERY_ENCODER) $(if $(if $(TESTS),$(filter page_backup%,$(TESTS)),all),firefox)
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(TEST_PRELOADS) $(if $(if $(TESTS),$(filter page_% drill%,$(TESTS)),all),$(BUILD)/browser/node_modules) \
	    $(if $(if $(TESTS),$(filter browser_screens%,$(TESTS)),all),$(BUILD)/yoke-gateway) $(RECOVERY_ENCODER:%=$(BUILD)/yoke-%)
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/recovery/run $(TESTS)

venue-test: ## test: test appliance racks, screen settings, displays, schedules and alerts with real programs
	$(Q)tools/deps control-test
	$(Q)tools/deps venue-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/pjlink/node_modules $(TEST_PRELOADS)
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/venue/run $(TESTS)

.PHONY: container-test
container-test: deb ## test: follow the manual's page on containers with Podman; needs root
	$(Q)tools/deps container-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs encoder
	$(Q)BUILD=$(BUILD) tests/container/run $(TESTS)

.PHONY: week-test
week-test: ## test: compare all alerts of a bar's week, with boxes and with appliances
	$(Q)tools/deps control-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(TEST_PRELOADS)
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/week/run $(TESTS)

relay-test: ## test: test relays between routed networks with mosquitto; TESTS=basics runs the quick ones
	$(Q)tools/deps relay-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/tests/preload/clock.so
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/relay/run $(TESTS)

gateway-test: ## test: test browser screens in Chromium, Firefox and WebKitGTK; TESTS=basics runs the quick ones
	$(Q)tools/deps gateway-test $(if $(filter-out basics% limits% links.a_ticket%,$(or $(TESTS),all)),gateway-long)
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(BUILD)/yoke-gateway $(BUILD)/old-gateway $(BUILD)/yoke-encoder
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/gateway/run $(TESTS)

present-test: ## test: test presenting from a browser, on a player and a browser screen
	$(Q)tools/deps present-test $(if $(TESTS),,gateway-long)
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs $(addprefix $(BUILD)/yoke-,player.so encoder gateway) $(BUILD)/tests/sound_card.so
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/present/run $(TESTS)

try-test: ## test: test make try, with Chromium as the tablet
	$(Q)tools/deps try-test
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) $(TRY_SITE)
	$(Q)BUILD=$(BUILD) SAN=$(SAN) tests/trial/run $(TESTS)

lab: ## test: test USB/IP, CEC, link loss and power cuts in virtual machines, on Debian's kernels [DEBIAN="12 13", or testing]
	$(Q)tools/deps lab
	$(Q)$(MAKE) $(SUBMAKE_FLAGS) programs
	$(Q)BUILD=$(BUILD) tests/lab/run $(addprefix --kernel ,$(or $(DEBIAN),12 13)) $(TESTS)

debian-test: screen ## test: build, test and play in bare Debian roots, with default options [DEBIAN="12 13"]
	$(Q)tools/deps screen-test
	$(Q)tests/debian/run $(or $(DEBIAN),12 13)

devices-test: screen encoder ## test: sound and decoder devices, with a real kernel and an emulated sound card
	$(Q)tools/deps devices-test
	$(Q)tests/devices/run

devices-armhf: ## test: the sandbox on an emulated armhf kernel
	$(Q)tools/deps devices-armhf
	$(Q)tools/deps-compiler arm-linux-gnueabihf-gcc
	$(Q)tests/devices/run armhf

model: ## test: check the model of pairing with spin (docs/model)
	$(Q)tools/deps model
	$(Q)docs/model/run

check-format: ## test: check the formatting
	$(Q)tools/deps format
	$(Q)tools/format/run --check

check-pure: $(BUILD)/core.o $(call objects,control/core) ## test: check that the cores call only allowed functions
	$(Q)tests/check-pure tests/core-symbols.allow $<
	$(Q)$(CC) -r -nostdlib -o $(BUILD)/control-core.o $^
	$(Q)tests/check-pure tests/control-symbols.allow $(BUILD)/control-core.o

check-silent: $(BUILD)/yoke-snoop $(BUILD)/yoke-http.so ## test: check that yoke snoop links no code that can transmit
	$(Q)tests/check-silent $^

check-layers: programs ## test: check for layering violations and dependency cycles
	$(Q)tests/check-layers
	$(Q)tests/check-cycles $(BUILD)

check-gen: ## test: check that the generated files are up to date
	$(Q)tools/gen-protocol --check
	$(Q)tools/gen-powers --check
	$(Q)tools/gen-faults --check
	$(Q)tools/gen-settings --check

$(BUILD)/tests/modules/%.so: tests/modules/%.c VERSION
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CPPFLAGS) $(ALL_CFLAGS) -MMD -MP $(MODULE_LDFLAGS) -o $@ $<

$(BUILD)/tests/preload/%.so: tests/preload/%.c
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CFLAGS) -fvisibility=default -fPIC -shared -o $@ $<

$(BUILD)/tests/preload/refresh.so $(BUILD)/tests/preload/timed_stick.so: tests/preload/stamp.h

# Unlike the other preloads, this needs FFmpeg's headers.
$(OLD_PATTERN): tests/lib/old_pattern.c
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CPPFLAGS) $(ALL_CFLAGS) -fvisibility=default -shared -o $@ $<

# FFmpeg needs each function that its loader names. A weak one that succeeds stands in for the missing ones.
$(NVDEC): tests/lib/nvdec.c
	@mkdir -p $(@D)
	$(Q)sed -n 's/.*LOAD_SYMBOL(.*"\(cu[A-Za-z0-9_]*\)").*/int \1(); [[gnu::weak]] int \1() { return 0; }/p' \
		"$$($(PKG_CONFIG) --variable=includedir ffnvcodec)/ffnvcodec/dynlink_loader.h" | sort -u >$(@:.so=_stubs.c)
	$(Q)$(CC) $(ALL_CPPFLAGS) $(ALL_CFLAGS) -fvisibility=default -shared -Wl,-soname,libcuda.so.1 -o $@ $< $(@:.so=_stubs.c)

$(SOUND_CARD): tests/lib/sound_card.c
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CPPFLAGS) $(ALL_CFLAGS) -fvisibility=default $(MODULE_LDFLAGS) -o $@ $< $(shell $(PKG_CONFIG) --libs alsa)

$(BUILD)/tests/unit/%.o: tests/unit/%.c VERSION
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CPPFLAGS) -Itests $(PKG_CFLAGS) $(shell $(PKG_CONFIG) --cflags check) $(ALL_CFLAGS) -MMD -MP -c -o $@ $<

# Optimizing a test takes longer than running it. The rigs and the code under test stay optimized.
$(UNIT_SOURCES:%.c=$(BUILD)/%.o): OPT = -O0
$(UNIT_SOURCES:%.c=$(BUILD)/%.o): HARDEN = -fstack-protector-strong
# gold links the many test programs in less than half the time. It cannot load the plugin of a downloaded compiler.
# A compiler's own triplet may name another vendor than Debian's does.
TEST_LINKER := $(if $(SAN)$(IS_CLANG),,$(if $(wildcard /usr/bin/x86_64-linux-gnu-ld.gold),$(if $(filter x86_64-%,$(MACHINE)),-fuse-ld=gold -fno-use-linker-plugin)))
$(foreach test,$(UNIT_SOURCES:.c=),$(eval $(BUILD)/tests/$(notdir $(test)): $(BUILD)/$(test).o))
# An agent looks for this program in its own folder.
$(BUILD)/tests/test_usbip_link $(BUILD)/tests/test_input_driver: $(BUILD)/tests/yoke-usb-link
$(BUILD)/tests/yoke-usb-link: $(BUILD)/yoke-usb-link
	$(Q)install -D $< $@
# These parts of the encoder need no FFmpeg, and have unit tests.
PURE_ENCODER = cadence damage governor file/page_results share/playout share/records \
	$(addprefix network/network_,drift jitter ladder pace timeline)
$(foreach file,$(PURE_ENCODER),$(eval $(BUILD)/tests/test_$(notdir $(file)): $(BUILD)/encoder/$(file).o))
$(PURE_ENCODER:%=$(BUILD)/encoder/%.o): FOLDER_PKGS =
$(BUILD)/tests/test_video_format: $(BUILD)/encoder/video_format.o $(BUILD)/encoder/frame_rate.o
$(BUILD)/encoder/video_format.o $(BUILD)/encoder/frame_rate.o: FOLDER_PKGS =
$(BUILD)/tests/test_network_timeline: $(BUILD)/encoder/network/network_drift.o
$(BUILD)/tests/test_network_drift: $(BUILD)/encoder/network/network_timeline.o
$(BUILD)/tests/test_dvb_segments: $(BUILD)/encoder/dvb_segments.o
$(BUILD)/encoder/dvb_segments.o: FOLDER_PKGS =
$(BUILD)/tests/test_control_sealing: private PKG_LIBS += $(shell $(PKG_CONFIG) --libs sqlite3)
# Debug information takes most of a link's time. DEBUG=1 keeps it, and builds the programs again.
TEST_STRIP = $(if $(SAN)$(filter 1,$(DEBUG)),,-g0 -Xlinker -S)
$(BUILD)/tests/strip: force
	@mkdir -p $(@D)
	@echo '$(TEST_STRIP)' | cmp -s - $@ || echo '$(TEST_STRIP)' >$@
$(UNIT_SOURCES:%.c=$(BUILD)/%.o): OPT += $(filter -g0,$(TEST_STRIP))
$(UNIT_SOURCES:%.c=$(BUILD)/%.o): $(BUILD)/tests/strip
$(UNIT_TESTS): $(UNIT_RIG) $(ARCHIVES)
	$(Q)$(CC) $(ALL_CFLAGS) $(TEST_LINKER) $(TEST_STRIP) $(ALL_LDFLAGS) -o $@ $(filter %.o,$^) $(foreach name,setup control box snooper cli shell screen,$(BUILD)/lib$(name).a) $(LIBS) $(PKG_LIBS) $(SETUP_LIBS) $(SNOOP_LIBS) $(shell $(PKG_CONFIG) --libs check)

$(BUILD)/tests/%: tests/vectors/%.c $(ARCHIVES)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CPPFLAGS) $(PKG_CFLAGS) $(ALL_CFLAGS) -MMD -MP $(ALL_LDFLAGS) -o $@ $< $(LIBS) $(PKG_LIBS)

$(BUILD)/tests/%: tests/netns/%.c $(ARCHIVES)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CPPFLAGS) $(PKG_CFLAGS) $(ALL_CFLAGS) -MMD -MP $(ALL_LDFLAGS) -o $@ $< $(LIBS) $(PKG_LIBS)

$(BUILD)/tests/probe_input: private LIBS := $(BUILD)/libbox.a $(LIBS)
