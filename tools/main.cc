#include "tools/run_main.h"

int main(int argc, char** argv) { return writ::run_main(argc, argv); }
