cmake_minimum_required(VERSION 3.25)
project(jobs LANGUAGES CXX)
find_package(Writ 0.2 REQUIRED)

add_executable(jobs_server server.cc)
target_link_libraries(jobs_server PRIVATE Writ::server)

add_executable(jobs_client client.cc)
target_link_libraries(jobs_client PRIVATE Writ::client)
